using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Net.Native.Processes;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Worker;

public sealed partial class ReplacementTests
{
    private const string Vip = "10.77.0.101";
    private const int Seize = 0x4206, Interrupt = 0x4207;       // PTRACE_SEIZE, PTRACE_INTERRUPT

    private const string Site = $$"""
        ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
        ha.frontends.www { bind = "*:80", backend = app }
        ha.backends.app.servers.s1.address = "10.77.0.3:8081"

        """;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public void Clients_wait_while_a_killed_or_stopped_worker_is_replaced_and_no_worker_outlives_the_node()
    {
        using var cluster = LabCluster.Named(Programs.Folder, "a");
        using var hosts = LabFixture.Hosts(cluster, ("c", "10.77.0.3/24"));
        using var server = PageServer.Start("c", 8081);
        var node = cluster.Nodes[0];
        cluster.Start(Site);
        cluster.Await("the node serves", () => Fetch() is not null);

        foreach (var signal in new[] { LabNative.SigKill, LabNative.SigStop })
        {
            var worker = node.WorkerIds.Single();
            // A worker accepts its first client just before the node counts it as started.
            cluster.Await("the worker has started", () => File.ReadAllText(node.Log).Contains($"Worker {worker} carries the traffic"));
            LabNative.Signal(worker, signal);
            cluster.Await("the signal has arrived", () => StateOf(worker) is null or 'Z' or 'T');
            Assert.NotNull(Fetch(Patience));
            cluster.Await("the old worker is gone", () => StateOf(worker) is null);
        }

        Assert.Contains("was killed by signal 9", File.ReadAllText(node.Log));
        cluster.Await("status has the second failure", () => node.Pbm("status").Output.Contains("stopped responding"));
        var last = node.WorkerIds.Single();
        LabNative.Signal(last, LabNative.SigStop);
        node.Kill();
        Poll.Until(() => StateOf(last) is null or 'Z', Patience, "the worker ends with its node");
    }

    [Fact]
    public void Worker_with_a_hung_loop_is_replaced_while_the_node_keeps_its_vip_and_feeds_the_systemd_watchdog()
    {
        using var cluster = LabCluster.Named(Programs.Folder, "a");
        using var hosts = LabFixture.Hosts(cluster, ("c", "10.77.0.3/24"));
        using var server = PageServer.Start("c", 8081);
        var notify = Path.Combine(LabNetwork.StateFolder, "notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(notify));
        var node = cluster.Nodes[0];
        node.Environment.AddRange([$"NOTIFY_SOCKET={notify}", "WATCHDOG_USEC=60000000"]);
        cluster.Start(Site);
        cluster.Await("the node serves", () => TakeFeeds(systemd) > 0 && Fetch() is not null);

        var worker = node.WorkerIds.Single();
        var loop = Directory.GetDirectories($"/proc/{worker}/task").First(task => KernelFile.Read($"{task}/comm") == "ha-loop-0\n");
        var feeds = 0;
        // The loop's thread stays stopped for as long as the thread that traces it exists.
        NamespaceThread.Start("a", () =>
        {
            var id = int.Parse(Path.GetFileName(loop), CultureInfo.InvariantCulture);
            Assert.Equal((0, 0), (ptrace(Seize, id, 0, 0), ptrace(Interrupt, id, 0, 0)));
            cluster.Await("a new worker", () => (feeds += TakeFeeds(systemd)) > 0 && node.WorkerIds.Any(other => other != worker));
        }).Join();

        Assert.NotNull(Fetch(Patience));
        Assert.Contains("Event loop 0 has made no progress", File.ReadAllText(node.Log));
        Assert.True(feeds > 1);
    }

    [Fact]
    public void Repeated_failures_move_the_vip_to_another_node()
    {
        using var cluster = LabCluster.Named(Programs.Folder, "a", "b");
        using var hosts = LabFixture.Hosts(cluster, ("c", "10.77.0.3/24"));
        using var server = PageServer.Start("c", 8081);
        cluster.Start($"{Site}ha.cluster.seeds = {cluster.Seeds}");
        cluster.Await("the pair serves", () => LabSite.IsOneCluster(cluster.Nodes) && Fetch() is not null && FindOwners().Count == 1);
        var owner = FindOwners()[0];

        for (var failures = 1; failures <= 3; failures++)
        {
            LabNative.Signal(owner.WorkerIds.Single(), LabNative.SigKill);
            cluster.Await("a new worker", () => File.ReadLines(owner.Log).Count(line => line.Contains("carries the traffic")) > failures);
        }

        cluster.Await("the VIP has moved", () => FindOwners() is [var other] && other != owner);
        Assert.Contains("fails repeatedly", owner.Pbm("status").Output);
        Assert.NotNull(Fetch(Patience));

        List<LabNode> FindOwners() => [.. cluster.Nodes.Where(node => LabNetwork.ReadAddresses(node.Name).Contains(Vip))];
    }

    private static string? Fetch(TimeSpan? timeout = null) => ConnectProbe.Fetch("c", Vip, 80, timeout);

    private static char? StateOf(int process) => KernelFile.Read($"/proc/{process}/stat").Split(") ") is [_, var rest] ? rest[0] : null;

    private static int TakeFeeds(Socket systemd)
    {
        var feeds = 0;
        var message = new byte[256];
        while (systemd.Available > 0)
        {
            if (message.AsSpan(0, systemd.Receive(message)).SequenceEqual("WATCHDOG=1"u8))
                feeds++;
        }

        return feeds;
    }

    [LibraryImport("libc")]
    private static partial int ptrace(int request, int thread, nint address, nint data);
}
