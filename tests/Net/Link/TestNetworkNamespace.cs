using System.Diagnostics;
using System.Runtime.InteropServices;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Link;

/// <summary>A network namespace that exists for the duration of one test.</summary>
internal static partial class TestNetworkNamespace
{
    private const int NewNetwork = 0x40000000;      // CLONE_NEWNET

    /// <summary>Runs a test with a veth pair, eth0 and eth1, both down. Skips the test if the namespace cannot be created.</summary>
    public static Task Run(Action test)
    {
        Needs.NetworkNamespaces();
        return DedicatedThread.Run(() =>
        {
            using var home = File.OpenHandle("/proc/thread-self/ns/net");
            Assert.Equal(0, Unshare(NewNetwork));
            try
            {
                Ip("link add eth0 type veth peer name eth1");
                test();
            }
            finally
            {
                // Completing the task may start a pool thread, which would inherit this namespace and then run other tests.
                Assert.Equal(0, Enter(home, NewNetwork));
            }
        });
    }

    /// <returns>The output of the ip command.</returns>
    public static string Ip(string arguments)
    {
        var (status, output) = Start("ip", arguments);
        Assert.Equal(0, status);
        return output;
    }

    /// <summary>Gives an interface a queueing discipline; skips the test where the kernel does not have it.</summary>
    public static void AddQdisc(string name, string discipline, bool isRoot = true) =>
        Assert.SkipWhen(
            Start("tc", $"qdisc add dev {name} {(isRoot ? "root " : "")}{discipline}").Status != 0, $"this kernel cannot do: {discipline}");

    private static (int Status, string Output) Start(string program, string arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int Enter(SafeHandle network, int kind);

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    private static partial int Unshare(int flags);
}
