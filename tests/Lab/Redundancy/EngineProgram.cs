using System.Diagnostics;
using System.Reflection;
using HaActors.Lab.Network;
using HaActors.Net.Redundancy.Runtime;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>An engine in a process of its own, to be killed: this assembly, started as a program. Ends when its input does.</summary>
internal static class EngineProgram
{
    /// <summary>Starts it on a host of the lab; it opens the VIP with the priority.</summary>
    public static Process Start(string host, byte priority, bool guard, bool accept = true, bool virtualMac = false)
    {
        string[] arguments = ["netns", "exec", LabNetwork.Namespace(host), .. Command(priority, guard, accept, virtualMac)];
        return Process.Start(new ProcessStartInfo("ip", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    }

    /// <summary>Runs it from start to end without the capabilities that it can do without.</summary>
    /// <returns>What it told the operator.</returns>
    public static string RunUnprivileged(string host)
    {
        var (status, _, told) = Shell.Try(
            "ip",
            [
                "netns", "exec", LabNetwork.Namespace(host), "prlimit", "--rtprio=0", "--memlock=65536",
                "setpriv", "--bounding-set", "-sys_nice,-ipc_lock", .. Command(100, guard: false, accept: true, virtualMac: false),
            ]);
        Assert.Equal(0, status);
        return told;
    }

    private static string[] Command(byte priority, bool guard, bool accept, bool virtualMac) =>
        [Environment.ProcessPath!, Assembly.GetExecutingAssembly().Location, $"{priority}", $"{guard}", $"{accept}", $"{virtualMac}"];

    public static void Main(string[] arguments)
    {
        var options = new RedundancyOptions { CrashGuard = bool.Parse(arguments[1]), Notice = Console.Error.WriteLine };
        using var engine = RedundancyEngine.Start([new RedundancyLink("eth0", null)], options);
        var vip = EngineUnderTest.Mixed() with { Accept = bool.Parse(arguments[2]) };
        engine.Open(bool.Parse(arguments[3]) ? VirtualMacTests.Virtual(vip) : vip, byte.Parse(arguments[0]));
        Console.In.ReadToEnd();
    }
}
