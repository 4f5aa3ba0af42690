using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Discovery;

/// <summary>A real node gets its servers from dnsmasq, from a file and from commands.</summary>
public sealed class DiscoveryTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private const string Service = "_app._tcp.example.test";

    private static string SocketFile => Path.Combine(LabNetwork.StateFolder, "stats.sock");

    [Fact]
    public void Servers_are_discovered_from_SRV_records_and_the_last_list_survives_a_DNS_outage_and_a_restart()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/dnsmasq"), "needs dnsmasq: Debian package dnsmasq-base");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        // More records than fit in a UDP response.
        using var dns = Dnsmasq(["8081,1,1000", .. Enumerable.Range(9000, 59).Select(port => $"{port},2,128")]);
        using var node = StartNode($$"""discovery { srv = "{{Service}}", name-servers = "127.0.0.1:5353", interval = 200ms }""");
        Poll.Until(() => node.ShowTable("lb").Count == 60 && Fetch() is not null, "all records are servers");
        Assert.Equal(["256", "128"], node.ShowTable("lb").Take(2).Select(row => row["weight"]));
        Poll.Until(() => StatusHas(node, $"60 servers from {Service}"), "status shows the source");

        dns.Kill(entireProcessTree: true);
        Poll.Until(() => StatusHas(node, "the last list stays in use"), "status shows the failure");
        var stored = Path.Combine(LabNetwork.StateFolder, $"{Host}.state", "discovery.json");
        Poll.Until(() => File.Exists(stored) && File.ReadAllText(stored).Contains(":8081", StringComparison.Ordinal), "the list is stored");
        node.Kill();
        node.Start();
        Poll.Until(() => StatusHas(node, "the last list stays in use") && Fetch() is not null, "the stored list serves");

        using var empty = Dnsmasq([]);
        Poll.Until(() => StatusHas(node, "found no server") && Fetch() is null, "an empty answer empties the backend");
    }

    [Fact]
    public void No_request_fails_while_a_list_of_1000_servers_changes_ten_times_a_second()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        var file = Path.Combine(LabNetwork.StateFolder, "app.servers");
        void WriteFrom(int first)
        {
            File.WriteAllLines($"{file}.new", Enumerable.Range(first, 1000).Select(i => $"s{i} 127.1.{i / 250}.{(i % 250) + 1}:8081"));
            File.Move($"{file}.new", file, overwrite: true);
        }

        WriteFrom(0);
        using var node = StartNode($$"""check { inter = 30s, timeout = 30s }, discovery { file = "{{file}}", interval = 100ms }""");
        Poll.Until(() => node.ShowTable("lb").Count(row => row["state"] == "up") == 1000, "all servers are up");
        var load = ConnectionLoad.Start(Host, [Address], 80, 4, lifetime: null);
        Poll.Until(() => load.Responses > 0, "clients are served");

        for (var change = 1; change <= 100; change++)
        {
            WriteFrom(change * 10);
            Thread.Sleep(100);
        }

        Poll.Until(() => node.ShowTable("lb") is [var first, ..] && first["server"] == "s1000", "all servers are replaced");
        var responses = load.Responses;
        Poll.Until(() => load.Responses > responses, "the new servers respond");
        Assert.Empty(load.Stop().Errors);
    }

    [Fact]
    public void Added_server_survives_a_restart_and_is_drained_before_its_removal()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode("""servers.spare { address = "127.0.0.1:8081", weight = 0 }""", mode: "tcp");
        Poll.Until(() => node.ShowTable("lb").Count == 1, "the node runs");
        Assert.StartsWith("{\"ok\":true", node.Pbm("lb", "add-server", "app", "s2", "127.0.0.1:8081", "-o", "json").Output);
        node.Kill();
        // No node is running now.
        var help = Programs.RunIn(
            Host, "env", $"PATH={Programs.Folder}", Programs.Find("pbm"), "127.0.0.1:9110", "lb", "add-server", "--help");
        Assert.Contains("lb add-server BACKEND SERVER ADDRESS", help.Output);
        node.Start();
        Poll.Until(() => Fetch() is not null, "the added server serves");

        var session = new LongConnection(Host, Address, 80);
        Poll.Until(() => node.ShowTable("lb").Any(row => row["sessions"] != "0"), "the session is counted");
        Assert.Contains("stays drained", node.Pbm("lb", "remove-server", "app", "s2", "--timeout=1s").Error);
        Assert.Equal("web", session.CompleteRequest());
        Assert.Contains("Removed app/s2", node.Pbm("lb", "remove-server", "app", "s2").Output);

        Assert.Equal("New server registered.", Send("add server app/s2 127.0.0.1:8082 weight 5"));
        Assert.StartsWith("Unsupported keyword 'ssl'", Send("add server app/s3 127.0.0.1:8082 ssl"));
        Assert.StartsWith("IP changed from '127.0.0.1' to '127.0.0.2', port changed", Send("set server app/s2 addr 127.0.0.2 port 8081"));
        Assert.Equal("", Send("enable server app/s2"));
        Poll.Until(() => Fetch() is not null, "the server serves at its new address");
        Assert.StartsWith("Only servers in maintenance", Send("del server app/s2"));
        Assert.Equal("", Send("disable server app/s2"));
        Poll.Until(() => Send("del server app/s2") == "Server deleted.", "the server is idle and deleted");
        Assert.True(node.ShowTable("lb").Count == 1, "only the configured server is left");
    }

    private static LabNode StartNode(string backend, string mode = "http")
    {
        Programs.Serve(Host, "web", "0.0.0.0:8081");
        Poll.Until(() => ConnectProbe.Fetch(Host, Address, 8081) is not null, "the web server runs");
        var node = new LabNode(Host, Address, Programs.Folder);
        node.UseStateFolder();
        Programs.Start(
            $$"""
            ha.admin.haproxy-socket { bind = "{{SocketFile}}", level = admin }
            ha.frontends.www { bind = "*:80", mode = {{mode}}, backend = app }
            ha.backends.app { {{backend}} }
            """,
            node);
        return node;
    }

    /// <param name="records">PORT,PRIORITY,WEIGHT of each record.</param>
    private static Process Dnsmasq(string[] records) => Shell.Start(
        Path.Combine(LabNetwork.StateFolder, "dnsmasq.log"),
        "ip",
        [
            "netns", "exec", LabNetwork.NamespaceOf(Host), "/usr/sbin/dnsmasq", "-k", "-C", "/dev/null", "--pid-file=", "--log-facility=-",
            "--no-resolv", "--no-hosts", "-p", "5353", "-a", "127.0.0.1", "-z", "--local=/example.test/",
            $"--host-record=web.example.test,{Address}", .. records.Select(record => $"--srv-host={Service},web.example.test,{record}"),
        ]);

    private static string Send(string command)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { ReceiveTimeout = 60_000 };
        socket.Connect(new UnixDomainSocketEndPoint(SocketFile));
        socket.Send(Encoding.ASCII.GetBytes($"{command}\n"));
        using var reader = new StreamReader(new NetworkStream(socket));
        return reader.ReadToEnd().Trim();
    }

    private static string? Fetch() => ConnectProbe.Fetch(Host, Address, 80) is { } body && body.Contains("web:", StringComparison.Ordinal)
        ? body
        : null;

    private static bool StatusHas(LabNode node, string text) =>
        node.ShowTable("status").SelectMany(row => row.Values).Any(value => value.Contains(text, StringComparison.Ordinal));
}
