using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;

namespace HaActors.Bench.Pool;

/// <summary>Three nodes, a client, and a server that responds to small requests.</summary>
internal sealed partial class PoolSite : IDisposable
{
    /// <summary>The port on which the nodes proxy connections.</summary>
    public const int ProxyPort = 80;

    /// <summary>The port on which the nodes forward connections in the kernel.</summary>
    public const int KernelPort = 81;

    private const string Client = "client";
    private const string ServerHost = "server";

    // Enough connections to keep a node busy from the start of a CPU quota period until it is throttled again.
    private const int Connections = 128;

    public static readonly IPEndPoint Server = IPEndPoint.Parse("10.77.0.3:8000");

    /// <summary>Three VIPs: one served by the first node, one by the first two nodes, and one by all nodes.</summary>
    public static readonly IPAddress[] Addresses =
        [IPAddress.Parse("10.77.0.101"), IPAddress.Parse("10.77.0.102"), IPAddress.Parse("10.77.0.103")];

    /// <summary>An address served by the first two nodes, with each client assigned to one of them.</summary>
    public static readonly IPAddress ByClient = IPAddress.Parse("10.77.0.104");

    private readonly LabCluster _cluster;

    /// <param name="programs">Folder of haactors and pbm.</param>
    public PoolSite(string programs)
    {
        _cluster = LabCluster.Numbered(programs, Addresses.Length);
        var hosts = _cluster.CreateNetwork(24, (Client, "10.77.0.2/24"), (ServerHost, $"{Server.Address}/24"));
        Packets = hosts.Keys.ToDictionary(host => host, host => new NapiThreads(host));
        StartServer();

        _cluster.Start($$"""
            ha {
              cluster { name = pool, seeds = {{_cluster.Seeds}} }
              vip-defaults.spread = connections
              vips {
                one   { id = 51, addresses = ["{{Addresses[0]}}/24"], eligible = [h1] }
                two   { id = 52, addresses = ["{{Addresses[1]}}/24"], eligible = [h1, h2] }
                three { id = 53, addresses = ["{{Addresses[2]}}/24"] }
                by-client { id = 54, addresses = ["{{ByClient}}/24"], eligible = [h1, h2], spread = clients }
              }
              frontends {
                proxy  { mode = http, bind = ["*:{{ProxyPort}}"], backend = app }
                kernel { mode = kernel, bind = ["*:{{KernelPort}}"], backend = app }
              }
              backends { app { check { type = tcp }, servers { s1 { address = "{{Server}}" } } } }
            }

            """, slowTimers: false);
    }

    public IReadOnlyList<LabNode> Nodes => _cluster.Nodes;

    /// <summary>The packet processing threads of each host.</summary>
    public IReadOnlyDictionary<string, NapiThreads> Packets { get; }

    /// <summary>True if all nodes agree on which nodes serve each address.</summary>
    public bool IsReady =>
        Nodes.All(node =>
            node.ShowTable("vip").ToDictionary(row => row["name"], row => row["slots"].Split(' ').Length) is { Count: 4 } sharers
            && (sharers["one"], sharers["two"], sharers["three"], sharers["by-client"]) == (1, 2, 3, 2));

    /// <summary>Returns the proxy endpoint on a node's own address.</summary>
    public static IPEndPoint ProxyOf(LabNode node) => new(IPAddress.Parse(node.Address), ProxyPort);

    public LabNode OwnerOf(IPAddress address) => Nodes.First(node => LabNetwork.ReadAddresses(node.Name).Contains($"{address}"));

    /// <summary>Loads all targets concurrently, with many connections each, and returns the number of completed requests.</summary>
    public static long RunLoad(TimeSpan duration, params IReadOnlyList<IPEndPoint> targets)
    {
        var reports = new string[targets.Count];
        // A process inherits the namespace of the thread that starts it.
        var runs = targets.Select((target, i) => NamespaceThread.Start(
            Client,
            () => reports[i] = Tools.RunAndReadOutput(
                "wrk", "-t1", $"-c{Connections}", $"-d{duration.TotalSeconds:0}s", $"http://{target}/")))
                .ToList();
        runs.ForEach(run => run.Join());
        return reports.Sum(report => RequestsLineRegex().Match(report) is { Success: true } requests && !ErrorLineRegex().IsMatch(report)
            ? long.Parse(requests.Groups[1].Value) : throw new BenchException($"wrk saw errors: {report}"));
    }

    /// <summary>Limits the CPU of the client, which is a child of this process, and of the server.</summary>
    public static CpuQuota[] LimitClientAndServerCpu(double client, double server) =>
    [
        new(LabNetwork.NamespaceOf(Client), client, [Environment.ProcessId]),
        new(LabNetwork.NamespaceOf(ServerHost), server, LabNetwork.ListProcesses(ServerHost)),
    ];

    /// <summary>Gives the client one more address.</summary>
    public static void AddClientAddress(IPAddress address) =>
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(Client), "addr", "add", $"{address}/32", "dev", "eth0");

    /// <summary>Selects which of its addresses the client uses as the source.</summary>
    public static void SetClientSourceAddress(IPAddress address) =>
        Shell.Run(
            "ip", "-n", LabNetwork.NamespaceOf(Client), "route", "replace", "10.77.0.0/24", "dev", "eth0", "proto", "kernel", "scope",
            "link", "src", $"{address}");

    /// <summary>Runs an action while the client has an open connection.</summary>
    public static T WhileConnected<T>(IPEndPoint target, Func<T> action)
    {
        T? result = default;
        NamespaceThread.Start(Client, () =>
        {
            using var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Connect(target);
            result = action();
        }).Join();
        return result!;
    }

    public void Dispose() => _cluster.Dispose();

    private static void StartServer()
    {
        var file = Path.Combine(LabNetwork.StateFolder, "server.cfg");
        File.WriteAllText(file, $"""
            defaults
                mode http
                timeout client 120s
                timeout server 120s
                timeout connect 5s
            frontend server
                bind {Server}
                http-request return status 200 content-type text/plain string "ok"

            """);
        Shell.Start(
            Path.Combine(LabNetwork.StateFolder, "server.log"),
            "ip",
            "netns",
            "exec",
            LabNetwork.NamespaceOf(ServerHost),
            "haproxy",
            "-db",
            "-f",
            file)
            .Dispose();
    }

    [GeneratedRegex(@"(\d+) requests in ")]
    private static partial Regex RequestsLineRegex();

    // Timeouts are not errors, because the machine may be busy with other work.
    [GeneratedRegex(@"Non-2xx|Socket errors: (?!connect 0, read 0, write 0)")]
    private static partial Regex ErrorLineRegex();
}
