using System.Diagnostics;
using System.Runtime.InteropServices;

namespace HaActors.Tests.Shared;

/// <summary>Skips the calling test, with the reason, if the machine lacks something.</summary>
internal static class Needs
{
    // Root may lack the capabilities, or a container's profile may refuse the calls, so only a trial is reliable.
    private static readonly Lazy<bool> CanCreateNetwork = new(() => Succeeds("unshare --net ip link add type veth"));
    private static readonly Lazy<bool> CanMount = new(() => Succeeds("unshare --mount true"));

    public static void Program(string name, string package) => Assert.SkipUnless(
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, name))),
        $"needs {name}: Debian package {package}");

    public static void OpenSsl() => Program("openssl", "openssl");

    public static void Pcap() => Assert.SkipUnless(
        NativeLibrary.TryLoad("libpcap.so.0.8", out _) || NativeLibrary.TryLoad("libpcap.so.1", out _),
        "needs libpcap: Debian package libpcap0.8");

    public static void NetworkNamespaces()
    {
        Program("ip", "iproute2");
        Assert.SkipUnless(CanCreateNetwork.Value, "needs root with CAP_SYS_ADMIN and CAP_NET_ADMIN, for network namespaces");
    }

    public static void Mounts() => Assert.SkipUnless(CanMount.Value, "needs root with CAP_SYS_ADMIN, for mounts");

    public static void Fuse()
    {
        Mounts();
        Assert.SkipUnless(Succeeds("true </dev/fuse"), "needs /dev/fuse");
    }

    private static bool Succeeds(string command)
    {
        using var shell = Process.Start("/bin/sh", ["-c", $"exec 2>/dev/null; {command}"]);
        shell.WaitForExit();
        return shell.ExitCode == 0;
    }
}
