using System.Diagnostics;
using HaActors.Host.Cli;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.PbmProtocol;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Worker;

/// <summary>A single node with a VIP, a web server and a client.</summary>
internal sealed class UpgradeSite : IDisposable
{
    public const string Vip = "10.77.0.101";

    private readonly IDisposable _lab = LabFixture.Hosts(("a", "10.77.0.11/24"), ("s", "10.77.0.21/24"), ("c", "10.77.0.3/24"));

    public LabNode Node { get; } = new("a", "10.77.0.11", Programs.Folder);

    public static string PathOf(string file) => Path.Combine(LabNetwork.StateFolder, file);

    /// <summary>Runs <c>haactors upgrade</c>.</summary>
    public static (int Status, string Output, string Error) Upgrade(LabNode node)
    {
        // The command has its own timeout. Two starts on a busy machine can exceed that of the lab's shell.
        var start = new ProcessStartInfo(Programs.Find("haactors"), ["upgrade", "--socket", PathOf($"{node.Name}.pbm")])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        Process? started = null;
        NamespaceThread.Start(node.Name, () => started = Process.Start(start)).Join();
        using var command = started!;
        var output = command.StandardOutput.ReadToEnd();
        var error = command.StandardError.ReadToEnd();
        command.WaitForExit();
        return (command.ExitCode, output, error);
    }

    /// <summary>Starts a stream of new connections, none of which may fail.</summary>
    public static ConnectProbe Probe(string address, int port) =>
        ConnectProbe.Start("c", address, port, LabFixture.ResponseTimeout, pause: TimeSpan.FromMilliseconds(20));

    /// <summary>The addresses, links, rules and settings that a node changes.</summary>
    public static string ReadKernelState() => Programs.RunIn("a", "sh", "-c", """
        ip -br -4 address; nft list tables
        cd /proc/sys/net/ipv4/conf/eth0; cat arp_ignore arp_announce forwarding
        """).Output;

    public void Start(string settings)
    {
        Programs.Serve("s", "s1", "10.77.0.21:8080");
        // A server that refuses its first check stays down for the check's interval, which some tests set to an hour.
        Poll.Until(() => ConnectProbe.Fetch("c", "10.77.0.21", 8080) is not null, "the web server runs");
        Programs.Start($$"""
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.frontends.www { mode = http, bind = "*:80", backend = app }
            ha.backends.app { check.timeout = 20s, timeout-server = 10m, servers.s1.address = "10.77.0.21:8080" }
            {{settings}}

            """, Node);
        Poll.Until(() => ConnectProbe.Fetch("c", Vip, 80) is not null, "the node serves");
        Poll.Until(() => File.ReadAllText(Node.Log).Contains("host: node a serves"), "the node has started");
    }

    /// <summary>Upgrades to a shell script, in which <c>$real</c> is haactors.</summary>
    public static (int Status, string Error) UpgradeToScript(string script)
    {
        File.WriteAllText(PathOf("program.sh"), $"real={Programs.Find("haactors")}\n{script}\n");
        return UpgradeTo("/bin/bash", PathOf("program.sh"));
    }

    /// <summary>Like <see cref="Upgrade"/>, without the cost of starting the command.</summary>
    public static (int Status, string Error) UpgradeTo(params string[] program)
    {
        var errors = new StringWriter();
        var socket = PathOf("a.pbm");
        var status = Task.Run(() => UpgradeCommand.RunAsync(socket, new UpgradeNode(program), TextWriter.Null, errors));
        return (status.GetAwaiter().GetResult(), errors.ToString());
    }

    public void Dispose()
    {
        Node.Dispose();
        _lab.Dispose();
    }
}
