using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Tools;

/// <summary>Scripts that use the sockets of a pair.</summary>
[Trait("Tier", "Release")]
public sealed class PairToolTests
{
    private const string ServerAddress = "10.77.0.11";
    private const int ServerPort = 8081;

    [Fact]
    public async Task Ansible_waits_on_each_node_for_the_slow_requests_of_that_node()
    {
        Needs.Program("ansible", "ansible");
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster);
        TcpListener server = null!;
        NamespaceThread.Start("h1", () => (server = new TcpListener(System.Net.IPAddress.Any, ServerPort)).Start()).Join();
        using var listening = server;
        Start(cluster, $"ha.backends.app {{ timeout-server = 10m, servers.web1.address = \"{ServerAddress}:{ServerPort}\" }}");

        List<(Task<string> Response, TcpClient Held)> requests = [];
        foreach (var node in cluster.Nodes)
            requests.Add((Task.Run(() => Get(node)), await server.AcceptTcpClientAsync().WaitAsync(Poll.DefaultTimeout)));
        var tasks = cluster.Nodes.Select(node => Task.Factory.StartNew(
            () => AnsibleModule.Run(node.Name, SocketOf(node).SocketPath, "host=web1 state=disabled drain=true"),
            TaskCreationOptions.LongRunning)).ToList();
        await Poll.UntilAsync(() => cluster.Nodes.All(node => ReadServer(node) == "DRAIN 1"));

        // The second node's task must outlast the first one's, which puts the server into maintenance on both nodes.
        foreach (var (task, (response, held)) in tasks.Zip(requests))
        {
            await Task.WhenAny(task, Task.Delay(TimeSpan.FromSeconds(5)));
            Assert.False(task.IsCompleted, "the task has ended during a request");
            await held.GetStream().WriteAsync("HTTP/1.0 200 OK\r\nContent-Length: 4\r\n\r\nslow"u8.ToArray());
            Assert.EndsWith("slow", await response);
            held.Dispose();
            await task;
        }

        Assert.All(cluster.Nodes, node => Assert.Equal("MAINT 0", ReadServer(node)));
    }

    [Fact]
    public void Change_of_a_list_stays_on_its_node_until_a_reload_or_a_new_version_of_the_file()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster);
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        var list = TwinProxies.Write("blocked.lst", "192.0.2.1\n");
        Start(cluster, $"ha.backends.app.rules = [\"deny 403 if {{ src -f {list} }}\", \"return 200 text/plain one\"]");
        Apply("first");

        Assert.Equal("\n", SocketOf(first).Send($"add acl {list} 127.0.0.1"));
        Assert.Equal(("403", "200"), ReadStatuses());
        cluster.Await("the list in the status", () => ShowStatus(second).Contains($"{list} was changed", StringComparison.Ordinal));
        Assert.Contains("config fetch", ShowStatus(second));
        Apply("unrelated");
        Assert.Equal(("403", "200"), ReadStatuses());
        Upgrade(first);
        Assert.Equal(("403", "200"), ReadStatuses());
        Run(second, "config", "reload");
        Assert.Equal(("403", "200"), ReadStatuses());
        Run(first, "config", "reload");
        Assert.Equal(("200", "200"), ReadStatuses());

        SocketOf(first).Send($"add acl {list} 127.0.0.1");
        File.AppendAllText(list, "192.0.2.2\n");
        cluster.Await("the unpublished file", () => ShowStatus(first).Contains($"not in effect: {list}", StringComparison.Ordinal));
        Run(second, "config", "reload");
        Assert.Equal(("200", "200"), ReadStatuses());
        Assert.Equal("0x1 192.0.2.1\n0x2 192.0.2.2\n\n", SocketOf(first).Send($"show acl {list}"));
        cluster.Await("no changed list", () => !ShowStatus(first).Contains("was changed", StringComparison.Ordinal));

        (string, string) ReadStatuses() => (Get(first).Split(' ')[1], Get(second).Split(' ')[1]);

        void Apply(string header)
        {
            var text = $"{File.ReadAllText(cluster.SharedConfig)}\nha.frontends.www.rules = [\"set-header X-Step {header}\"]\n";
            Run(first, "config", "apply", "-watch", "no", "-file", TwinProxies.Write("next.conf", text));
        }
    }

    [Fact]
    public void Rollback_resumes_the_changes_of_a_list_whose_file_the_deployment_had_replaced()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster);
        var first = cluster.Nodes[0];
        var list = TwinProxies.Write("blocked.lst", "192.0.2.1\n");
        Programs.Serve("h1", "web1", $"{ServerAddress}:{ServerPort}");
        Start(cluster, $$"""
            ha.backends.app { check.type = tcp, servers.web1.address = "{{ServerAddress}}:{{ServerPort}}" }
            ha.backends.app.rules = ["deny 403 if { src -f {{list}} }"]
            """);
        var text = File.ReadAllText(cluster.SharedConfig) + "\nha.frontends.www.timeout-client = 9m\n";
        Run(first, "config", "apply", "-watch", "no", "-file", TwinProxies.Write("next.conf", text));
        Array.ForEach(cluster.Nodes, node => SocketOf(node).Send($"add acl {list} 127.0.0.1"));
        File.AppendAllText(list, "192.0.2.2\n");
        var broken = TwinProxies.Write("next.conf", text.Replace($":{ServerPort}", ":1", StringComparison.Ordinal));
        var apply = first.BuildPbmArguments(["config", "apply", "-file", broken]);

        var (_, output, error) = Shell.TryWithin(TimeSpan.FromMinutes(3), "ip", apply);

        Assert.Contains("Rolled back", output + error);
        Assert.All(cluster.Nodes, node => Assert.Equal("403", Get(node).Split(' ')[1]));
    }

    [Fact]
    public void List_that_another_key_also_reads_is_not_changed_in_part()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 1);
        using var hosts = LabFixture.Hosts(cluster);
        var list = TwinProxies.Write("blocked.lst", "192.0.2.1\n");
        Start(cluster, $$"""
            ha.backends.app.rules = ["deny 403 if { src -f {{list}} }", "return 200 text/plain one"]
            ha.sites.":8080" { respond = two, deny = ["{{list}}"] }
            """);

        Assert.StartsWith("This file is also used by ha.sites.:8080.deny", SocketOf(cluster.Nodes[0]).Send($"add acl {list} 127.0.0.1"));
        Assert.Equal("200", Get(cluster.Nodes[0]).Split(' ')[1]);
    }

    private static Twin SocketOf(LabNode node) => new(node.Name, Port: 80);

    private static void Start(LabCluster cluster, string backend)
    {
        cluster.CreateKey();
        Array.ForEach(cluster.Nodes, node => node.UseStateFolder());
        cluster.Start(
            $$"""
            ha.cluster { name = lab, seeds = {{cluster.Seeds}} }
            ha.admin.apply.enabled = on
            ha.frontends.www { bind = "*:80", mode = http, backend = app, timeout-client = 10m }
            {{backend}}

            """,
            node => $"ha.admin.haproxy-socket {{ bind = \"{SocketOf(node).SocketPath}\", level = admin }}");
    }

    // As an operator, because the admin pages do not name a changed file to visitors.
    private static string ShowStatus(LabNode node) => Shell.Try("ip", node.BuildPbmArguments("status", "show")).Output;

    private static void Run(LabNode node, params string[] command) => RunIp(node.BuildPbmArguments(command));

    private static void Upgrade(LabNode node) => RunIp(
        "netns", "exec", LabNetwork.NamespaceOf(node.Name), Programs.Find("haactors"), "upgrade", "--socket",
        TwinProxies.PathOf($"{node.Name}.pbm"));

    private static void RunIp(params string[] arguments)
    {
        var (status, output, error) = Shell.TryWithin(Poll.DefaultTimeout * 2, "ip", arguments);
        Assert.True(status == 0, output + error);
    }

    /// <summary>The status and the open sessions.</summary>
    private static string ReadServer(LabNode node)
    {
        var fields = SocketOf(node).Send("show stat app 4 -1").Split('\n')[1].Split(',');
        return $"{fields[17]} {fields[4]}";
    }

    private static string Get(LabNode node)
    {
        var response = "";
        NamespaceThread.Start(node.Name, () =>
        {
            using var client = new TcpClient("127.0.0.1", 80);
            client.GetStream().Write(Encoding.ASCII.GetBytes("GET / HTTP/1.0\r\nHost: a.test\r\n\r\n"));
            response = new StreamReader(client.GetStream()).ReadToEnd();
        }).Join();
        return response;
    }
}
