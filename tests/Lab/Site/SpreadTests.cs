using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Three real nodes serve one address together while clients hold connections to it.</summary>
[RunsInPairs, StartsFirst]
public sealed class SpreadTests
{
    private const int Connections = 60;
    private const string Spread = "ha.vip-defaults.spread = connections";

    [Fact]
    public void Node_failure_loses_only_that_nodes_connections()
    {
        using var site = Start(out var owner);
        var crowd = OpenConnections(site);
        var other = site.Lab.Nodes.First(node => node != owner);

        KillAndCheckLosses(other);
        site.Await("the others have its slots", () => site.Lab.Nodes.All(node => node == other || !SeesAllServe(site, node)));
        other.Start();
        site.Await($"{other.Name} serves again", () => AllServe(site));
        KillAndCheckLosses(owner);
        crowd.Stop();

        void KillAndCheckLosses(LabNode node)
        {
            var (own, before) = (LabSite.CountConnections(node), CountLostConnections(crowd));
            Assert.InRange(own, 1, Connections - 1);
            node.Kill();
            var answers = crowd.Responses;
            site.Await("all go on", () => crowd.Responses > answers + (10 * Connections));
            var lost = CountLostConnections(crowd) - before;
            Assert.True(
                lost >= 1 && lost <= own,
                $"{node.Name} had {own}, and {lost} were lost: {string.Join(" | ", crowd.Errors)}\n{Diagnostics(site)}");
        }
    }

    [Fact]
    public void No_connection_is_lost_during_a_node_drain_a_reload_or_a_rolling_restart()
    {
        using var site = Start(out var owner);
        var crowd = OpenConnections(site);
        var other = site.Lab.Nodes.First(node => node != owner);

        Assert.Equal(0, owner.Pbm("node", "drain", "-node", other.Name).Status);
        site.Await(
            $"{other.Name} gets nobody new",
            () => LatestSlotLogLine(owner) is { } shares && shares.Contains($"{other.Name} none", StringComparison.Ordinal));
        AssertTrafficContinues("drain");
        Assert.Equal(0, owner.Pbm("node", "undrain", "-node", other.Name).Status);
        site.Await($"{other.Name} serves again", () => AllServe(site));
        AssertTrafficContinues("undrain");
        foreach (var node in site.Lab.Nodes)
            Assert.Equal(0, node.Pbm("config", "reload").Status);
        AssertTrafficContinues("reload");
        site.Move(other);
        AssertTrafficContinues("move");
        crowd.Stop();

        // A stopping node waits for its connections, but only for a limited time.
        crowd = OpenConnections(site, TimeSpan.FromSeconds(2));
        foreach (var node in site.Lab.Nodes)
        {
            Assert.Equal(0, node.Stop());
            AssertTrafficContinues($"stop of {node.Name}");
            node.Start();
            site.Await($"{node.Name} serves again", () => AllServe(site));
            AssertTrafficContinues($"start of {node.Name}");
        }

        crowd.Stop();

        void AssertTrafficContinues(string what)
        {
            var answers = crowd.Responses;
            site.Await("all go on", () => crowd.Responses > answers + (20 * Connections));
            Assert.True(
                crowd.Errors.Count == 0, $"{what}: {crowd.Errors.Count}: {string.Join(" | ", crowd.Errors.Take(3))}\n{Diagnostics(site)}");
        }
    }

    [Fact]
    public void Enabling_traffic_spreading_on_a_running_cluster_loses_no_connection()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 1);
        _ = site.StartAndPickPair();
        var crowd = LabSite.StartLoad(site.Lab.Addresses, Connections, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == Connections);

        foreach (var node in site.Lab.Nodes)
        {
            LabSite.Configure(Spread, node);
            Assert.Equal(0, node.Pbm("config", "reload").Status);
        }

        site.Await("all serve", () => AllServe(site));
        var answers = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > answers + (20 * Connections));
        site.Await(
            "vip show has its connections",
            () => site.Lab.Nodes[0].ShowTable("vip")[0]["connections"].Split(' ')
                .Sum(share => int.Parse(share.Split(':')[1])) >= Connections);
        Assert.Empty(crowd.Stop().Errors);
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void All_datagrams_of_a_client_reach_the_same_node_even_if_fragmented()
    {
        using var site = Start(out _);
        var address = new IPEndPoint(IPAddress.Parse(site.Lab.Addresses[0]), 5353);
        var servers = site.Lab.Nodes.Select(node => StartUdpServer(node.Name, address)).ToList();
        var answers = new List<string[]>();
        foreach (var client in Enumerable.Range(201, 20).Select(i => $"10.77.0.{i}"))
        {
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf(LabSite.Client), "addr", "add", $"{client}/32", "dev", "eth0");
            NamespaceThread.Start(
                LabSite.Client, () => answers.Add([QueryNodeName(client, 10), QueryNodeName(client, 10), QueryNodeName(client, 4000)]))
                .Join();
        }

        servers.ForEach(server => server.Dispose());
        Assert.All(answers, each => Assert.Single(each.Distinct()));
        Assert.Equal(["h1", "h2", "h3"], answers.Select(each => each[0]).Distinct().Order());

        string QueryNodeName(string client, int length)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 30_000 };
            socket.Bind(new IPEndPoint(IPAddress.Parse(client), 0));
            socket.SendTo(new byte[length], address);
            var name = new byte[10];
            return Encoding.ASCII.GetString(name, 0, socket.Receive(name));
        }
    }

    [Fact]
    public void Externally_removed_kernel_state_is_restored_and_shutdown_leaves_none()
    {
        using var site = Start(out var owner);
        var address = site.Lab.Addresses[0];
        var other = site.Lab.Nodes.First(node => node != owner);
        var during = site.KernelState();
        Assert.Contains("haactors_slots", during, StringComparison.Ordinal);

        foreach (var node in site.Lab.Nodes)
            Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "nft", "flush", "ruleset");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(other.Name), "addr", "del", $"{address}/32", "dev", "lo");
        site.Await(
            "its address is back", () => LabNetwork.DumpHandoverState(other.Name).Contains($"{address}/32", StringComparison.Ordinal));
        var crowd = OpenConnections(site);
        Assert.Empty(crowd.Stop().Errors);
        Assert.Equal(
            3, site.Lab.Nodes.Count(node => LabNetwork.DumpHandoverState(node.Name).Contains("haactors_slots", StringComparison.Ordinal)));

        owner.Kill();
        foreach (var node in site.Lab.Nodes.Where(node => node != owner))
            Assert.Equal(0, node.Stop());
        site.AwaitKernelStateRestored();
    }

    [Fact]
    public void Icmp_error_reaches_the_node_that_has_the_affected_connection()
    {
        using var site = Start(out var owner);
        var address = site.Lab.Addresses[0];
        var all = Enumerable.Range(0, 20).Select(_ => new LongConnection(LabSite.Client, address, 80)).ToList();
        var (connection, node) = (from each in all
                                  from other in site.Lab.Nodes
                                  where other != owner
                                      && Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(other.Name), "ss", "-Htn")
                                          .Contains(each.Client, StringComparison.Ordinal)
                                  select (each, other)).First();
        var before = Errors();

        NamespaceThread.Start(LabSite.Client, () =>
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp);
            socket.SendTo(
                FragmentationNeeded(IPAddress.Parse(address), IPEndPoint.Parse(connection.Client)),
                new IPEndPoint(IPAddress.Parse(address), 0));
        }).Join();

        var index = site.Lab.Nodes.ToList().IndexOf(node);
        site.Await($"{node.Name} has it", () => Errors()[index] != before[index]);
        try
        {
            all.ForEach(each => Assert.NotNull(each.CompleteRequest()));
        }
        catch (SocketException e)
        {
            Assert.Fail($"{e.Message}\n{Diagnostics(site)}");
        }

        // Reads InDestUnreachs (RFC 2011) from the second line that begins with "Icmp:". It follows InMsgs, InErrors and InCsumErrors.
        string[] Errors() => [.. site.Lab.Nodes.Select(each =>
            Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(each.Name), "cat", "/proc/net/snmp")
                .Split('\n')
                .Last(line => line.StartsWith("Icmp:", StringComparison.Ordinal))
                .Split(' ')[4])];
    }

    /// <summary>Starts a server on a node that replies to every datagram with the node's name, until it is disposed.</summary>
    private static Socket StartUdpServer(string node, IPEndPoint at)
    {
        Socket socket = null!;
        NamespaceThread.Start(node, () => socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)).Join();
        socket.Bind(at);
        _ = Task.Run(async () =>
        {
            var datagram = new byte[5000];
            while (true)
            {
                var got = await socket.ReceiveFromAsync(datagram, new IPEndPoint(IPAddress.Any, 0));
                await socket.SendToAsync(Encoding.ASCII.GetBytes(node), got.RemoteEndPoint);
            }
        });
        return socket;
    }

    /// <summary>Builds the ICMP message that a router sends when a server's packet is too large to forward (RFC 1191).</summary>
    private static byte[] FragmentationNeeded(IPAddress server, IPEndPoint client)
    {
        var message = new byte[36];
        (message[0], message[1]) = (3, 4);
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(6), 1400);
        (message[8], message[11], message[16], message[17]) = (0x45, 40, 64, 6);
        server.GetAddressBytes().CopyTo(message, 20);
        client.Address.GetAddressBytes().CopyTo(message, 24);
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(28), 80);
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(30), (ushort)client.Port);
        var sum = Enumerable.Range(0, message.Length / 2).Sum(i => BinaryPrimitives.ReadUInt16BigEndian(message.AsSpan(2 * i)));
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(2), (ushort)~((sum & 0xffff) + (sum >> 16)));
        return message;
    }

    private static SiteUnderTest Start(out LabNode owner)
    {
        var site = new SiteUnderTest(nodes: 3, addresses: 1, ipv6: true);
        site.Lab.Configure(Spread);
        (owner, _) = site.StartAndPickPair();
        site.Await("all serve", () => AllServe(site));
        return site;
    }

    /// <summary>Opens the connections, half of them over IPv6.</summary>
    private static ConnectionLoad OpenConnections(SiteUnderTest site, TimeSpan? life = null)
    {
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0], LabSite.Ipv6Of(site.Lab.Addresses[0])], Connections, life);
        site.Await("connections are open", () => crowd.Opened >= Connections);
        return crowd;
    }

    /// <summary>Ignores new connections, because the dead node's kernel may reject an immediate reconnect for a few milliseconds.</summary>
    private static int CountLostConnections(ConnectionLoad crowd) => crowd.Errors.Count(error =>
        error.Contains("long", StringComparison.Ordinal) && !error.Contains("new", StringComparison.Ordinal));

    private static bool AllServe(SiteUnderTest site) => site.Lab.Nodes.All(node => SeesAllServe(site, node));

    private static bool SeesAllServe(SiteUnderTest site, LabNode node) =>
        LatestSlotLogLine(node) is { } shares && !shares.Contains("none", StringComparison.Ordinal)
        && site.Lab.Nodes.All(each =>
            shares.Contains($"{each.Name} ", StringComparison.Ordinal) && !shares.Contains($"{each.Name} 0", StringComparison.Ordinal));

    /// <summary>Returns the nodes' recent log lines.</summary>
    private static string Diagnostics(SiteUnderTest site) =>
        string.Join('\n', site.Lab.Nodes.SelectMany(node => File.ReadLines(node.Log).TakeLast(50).Prepend(node.Name)));

    private static string? LatestSlotLogLine(LabNode node) =>
        File.ReadLines(node.Log).LastOrDefault(line => line.Contains("slots per node", StringComparison.Ordinal));
}
