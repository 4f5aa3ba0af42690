using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>
/// Runs this assembly as a program that hosts an engine, so that a test can kill it. It exits when standard input closes.
/// </summary>
internal static class EngineProgram
{
    public const string Name = "engine";

    /// <summary>Starts the program on a lab host. It opens the VIP with the given priority.</summary>
    public static Process Start(string host, byte priority, bool guard, bool accept = true, bool virtualMac = false)
    {
        string[] arguments = ["netns", "exec", LabNetwork.NamespaceOf(host), .. Command(priority, guard, accept, virtualMac)];
        return Process.Start(new ProcessStartInfo("ip", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    }

    /// <summary>Runs the program to completion without its optional capabilities.</summary>
    /// <returns>Its standard error output.</returns>
    public static string RunUnprivileged(string host)
    {
        var (status, _, warnings) = Shell.Try(
            "ip",
            [
                "netns", "exec", LabNetwork.NamespaceOf(host), "prlimit", "--rtprio=0", "--memlock=65536",
                "setpriv", "--bounding-set", "-sys_nice,-ipc_lock", .. Command(100, guard: false, accept: true, virtualMac: false),
            ]);
        Assert.Equal(0, status);
        return warnings;
    }

    private static string[] Command(byte priority, bool guard, bool accept, bool virtualMac) =>
        [Environment.ProcessPath!, Name, $"{priority}", $"{guard}", $"{accept}", $"{virtualMac}"];

    public static void Run(string[] arguments)
    {
        var options = new RedundancyOptions { CrashGuard = bool.Parse(arguments[1]), Logger = new TestLogger(Console.Error.WriteLine) };
        using var engine = RedundancyEngine.Start([new RedundancyLink("eth0", null)], options);
        var vip = EngineUnderTest.DualStackSettings() with { Accept = bool.Parse(arguments[2]) };
        engine.Open(bool.Parse(arguments[3]) ? VirtualMacTests.WithVirtualMac(vip) : vip, byte.Parse(arguments[0]));
        Console.In.ReadToEnd();
    }
}
