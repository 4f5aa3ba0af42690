using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Host.Lists;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Gives a real worker the copies of downloaded lists. The test is a trusted proxy, which names the client.</summary>
[Trait("Tier", "Full")]
public sealed class DownloadedListTests : WorkerTest
{
    private const string Listed = "203.0.113.1", Honest = "192.0.2.1", Node = "203.0.113.11", OtherProxy = "203.0.113.12";
    private const string Entry = $"ha.lists.x.url = \"https://a.test/x\", ha.clients.trusted-proxies = [127.0.0.1, {OtherProxy}]\n";

    private byte[]? _copy;

    public DownloadedListTests() =>
        Proxy.ListOptions = new ListOptions { ReadCopy = _ => _copy, ListNodes = () => [IPAddress.Parse(Node)] };

    [Theory]
    [InlineData("ha.clients.banned = [\"list:x\"]")]
    [InlineData("ha.frontends.www.rules = [\"deny if { src -f list:x }\"]")]
    [InlineData("ha.backends.app.rules = [\"deny if { hdr(x-forwarded-for) -m ip -M -f list:x }\"]")]
    public async Task Block_list_gives_503_without_a_copy_and_spares_nodes_proxies_and_private_networks(string use)
    {
        Configure(Entry + use);
        Assert.Equal("503 503 200 200 200", await StatusesAsync(Listed, Honest, Node, OtherProxy, "10.0.0.1"));
        Assert.Contains(new RouteStep("list", "list:x has no copy"), await TraceAsync(Listed));

        await UpdateAsync("203.0.113.0/24\n10.0.0.0/8\n127.0.0.0/8\n2001:db8::/32\nfd00::/8\n");
        Assert.Equal("403 200 200 200 200", await StatusesAsync(Listed, Honest, Node, OtherProxy, "10.0.0.1"));
        Assert.Equal("403 200", await StatusesAsync("2001:db8::1", "fd00::1"));
        Assert.Contains(new RouteStep("list", "list:x matches"), await TraceAsync(Listed));

        Configure($"{Entry}{use}\nha.lists.x {{ blocks-private = on, optional = on }}");
        Assert.Equal("403 200 200", await StatusesAsync("10.0.0.1", Node, OtherProxy));
        await UpdateAsync(null);
        Assert.Equal("200", await StatusesAsync(Listed));
    }

    [Fact]
    public async Task Map_that_blocks_clients_spares_nodes_proxies_and_private_networks()
    {
        Configure(Entry + "ha.frontends.www.rules = [\"deny if { src,map_ip(list:x) bad }\"]");
        Assert.Equal("503 503 200 200 200", await StatusesAsync(Listed, Honest, Node, OtherProxy, "10.0.0.1"));

        await UpdateAsync("203.0.113.0/24 bad\n10.0.0.0/8 bad\n192.0.2.0/24 good\n");
        Assert.Equal("403 200 200 200 200", await StatusesAsync(Listed, Honest, Node, OtherProxy, "10.0.0.1"));
    }

    [Theory]
    [InlineData("ha.services.tcp.deny", "192.0.2.1", "127.0.0.1")]
    [InlineData("ha.services.tcp.allow", "127.0.0.1", "192.0.2.1")]
    [InlineData("ha.clients.banned", "192.0.2.1", "127.0.0.1")]
    public async Task Service_refuses_connections_without_a_copy(string key, string admitting, string refusing)
    {
        var service = TestPorts.NextEndpoint();
        Configure($$"""
            ha.lists.x { url = "https://a.test/x", blocks-private = on }
            ha.services.tcp { listen = "{{service}}", to = "{{App.Endpoint}}" }
            {{key}} = ["list:x"]
            """);
        Assert.Equal("", await SendAsync(Honest, endpoint: service));

        await UpdateAsync(admitting);
        Assert.Contains("app", await SendAsync(Honest, endpoint: service));
        await UpdateAsync(refusing);
        Assert.Equal("", await SendAsync(Honest, endpoint: service));
    }

    [Fact]
    public async Task List_admits_and_trusts_nobody_without_a_copy()
    {
        Configure(Entry + "ha.frontends.www.rules = [\"deny unless { src -f list:x }\"]");
        Assert.Equal("403 403", await StatusesAsync(Listed, "10.0.0.1"));
        await UpdateAsync(Listed);
        Assert.Equal("200 403", await StatusesAsync(Listed, Honest));

        Configure(Entry + "ha.clients.trusted-proxies = [\"list:x\"], ha.frontends.www.rules = [\"set-header X-Note %[src]\"]");
        Assert.EndsWith("app127.0.0.1", await SendAsync(Honest));
        await UpdateAsync("127.0.0.0/8");
        Assert.EndsWith($"app{Honest}", await SendAsync(Honest));
    }

    [Theory]
    [InlineData($"ha.clients.banned = [{Listed}]")]
    [InlineData($"ha.frontends.www.rules = [\"deny if {{ src {Listed} }}\"]")]
    [InlineData($"ha.backends.app.rules = [\"deny if {{ src {Listed} }}\"]")]
    [InlineData($"ha.frontends.www.rules = [\"set-var txn.a %[src]\"], ha.backends.app.rules = [\"deny if {{ var(txn.a) {Listed} }}\"]")]
    [InlineData("ha.scripts.s.file = \"@SCRIPT\", ha.frontends.www.rules = [\"script s\"]")]
    public async Task Guard_of_the_address_gives_503_behind_a_proxy_whose_list_has_no_copy(string guard)
    {
        var script = Files.Write("s.lua", $"function on_request() if ha.client() == '{Listed}' then ha.deny() end end");
        guard = $"ha.lists.x.url = \"https://a.test/x\", ha.frontends.www.rules-see-changes = true\n{guard.Replace("@SCRIPT", script)}\n";

        Configure(guard + "ha.clients.trusted-proxies = [\"list:x\"]");
        Assert.Equal("503 503", await StatusesAsync(Listed, Honest));
        Assert.Equal("app", await GetAsync("/"));

        Configure(guard + "ha.clients.proxy-groups.cdn { trusted-proxies = [\"list:x\"], header = X-Client }");
        Assert.Equal("200 503", await StatusesAsync("127.0.0.1", $"127.0.0.1\r\nX-Client: {Listed}"));

        // A known proxy's clients are in doubt only if they name a client themselves.
        Configure(guard + "ha.clients.trusted-proxies = [127.0.0.1, \"list:x\"]");
        Assert.Equal("403 200 503", await StatusesAsync(Listed, Honest, $"{Listed}, {OtherProxy}"));

        Configure(guard + "ha.clients.trusted-proxies = [\"list:x\"], ha.lists.x.optional = on");
        Assert.Equal("200 200", await StatusesAsync(Listed, Honest));

        Configure(guard + "ha.clients.trusted-proxies = [\"list:x\"]");
        await UpdateAsync($"127.0.0.1\n{OtherProxy}");
        Assert.Equal("403 200 403", await StatusesAsync(Listed, Honest, $"{Listed}, {OtherProxy}"));
    }

    [Fact]
    public async Task Header_of_a_group_counts_once_its_proxy_is_listed()
    {
        Configure("""
            ha.lists.x.url = "https://a.test/x"
            ha.clients.proxy-groups.cdn { trusted-proxies = ["list:x"], header = X-Client }
            ha.frontends.www.rules = ["set-header X-Note %[src]"]
            """);
        Assert.EndsWith("app127.0.0.1", await SendAsync($"{Honest}\r\nX-Client: {Listed}"));

        await UpdateAsync("127.0.0.0/8");

        Assert.EndsWith($"app{Listed}", await SendAsync($"{Honest}\r\nX-Client: {Listed}"));
    }

    [Fact]
    public async Task Sender_of_proxy_headers_is_trusted_once_it_is_listed()
    {
        const string Header = "PROXY TCP4 192.0.2.1 192.0.2.2 1 80\r\n";
        Configure(Entry + "ha.frontends.www { accept-proxy = on, accept-proxy-from = [\"list:x\"] }");
        Assert.Equal("", await SendAsync(Honest, preface: Header));

        await UpdateAsync("127.0.0.1");

        Assert.EndsWith("app", await SendAsync(Honest, preface: Header));
    }

    [Fact]
    public async Task New_copy_changes_maps_and_values_but_reads_no_file_again_and_outlasts_the_worker()
    {
        var (list, map) = (Files.Write("a.lst", "/file\n"), Files.Write("a.map", "/a first\n"));
        _copy = "/a one\n"u8.ToArray();
        Configure(Entry + $$"""
            ha.frontends.www.rules = [
              "set-header X-Note %[path,map(list:x)]-%[path,map({{map}})]"
              "return 200 text/plain listed if { path_beg -f {{list}} -M -f list:x /inline } !{ path /a }"
            ]
            """);
        Assert.Equal(["appone-first", "listed", "app-"], await GetAllAsync("/a", "/ab", "/b"));

        File.WriteAllText(map, "/a second\n");
        await UpdateAsync("/a two\n/b three\n");
        await KillWorkerAsync();
        await RestartWorkerAsync();

        Assert.Equal(["apptwo-first", "listed", "listed", "listed"], await GetAllAsync("/a", "/b", "/file", "/inline"));
    }

    [Theory]
    [InlineData("{ path -f list:x }", "/a", "/a")]
    [InlineData("{ path -f list:x }", "/a", "/b/../a")]
    [InlineData("{ host -f list:x } { path /a }", "*.example", "/a")]
    [InlineData("{ path,map(list:x) -m found }", "/a bad", "/a")]
    [InlineData("!{ path,map(list:x,good) good }", "/a bad", "/a")]
    public async Task Block_list_of_texts_gives_503_without_a_copy(string condition, string copy, string blocked)
    {
        Configure(Entry + $"ha.frontends.www.rules = [\"deny if {condition}\"]");
        Assert.StartsWith("503", (await SendAsync(Honest, blocked))[9..]);

        await UpdateAsync(copy);

        Assert.StartsWith("403", (await SendAsync(Honest, blocked))[9..]);
        Assert.Equal("200", await StatusesAsync(Honest));
    }

    [Theory]
    [InlineData("set-var txn.kind %[path,map(list:x,good)]", "frontends.www.rules", "deny if { var(txn.kind) bad }")]
    [InlineData("set-var txn.kind %[path,map(list:x,good)]", "backends.app.rules", "deny if { var(txn.kind) bad }")]
    [InlineData("set-var txn.kind %[path,map(list:x)]", "backends.app.response-rules", "deny 403 if { var(txn.kind) bad }")]
    [InlineData("set-var txn.kind bad if { path -M -f list:x }", "backends.app.rules", "deny if { var(txn.kind) bad }")]
    [InlineData("set-header X-Kind %[path,map(list:x)]", "backends.app.rules", "deny if { hdr(x-kind) bad }")]
    [InlineData("set-var txn.a %[path,map(list:x)], set-var txn.b %[var(txn.a)]", "backends.app.rules", "deny if { var(txn.b) bad }")]
    [InlineData("set-var txn.kind %[path,map(list:x)]", "backends.app.rules", "script s")]
    public async Task List_that_reaches_a_guard_indirectly_gives_503_without_a_copy(string edits, string key, string guard)
    {
        var script = Files.Write("s.lua", "function on_request() if ha.var('txn.kind') == 'bad' then ha.deny() end end");
        Configure(Entry + $$"""
            {{(guard == "script s" ? $"ha.scripts.s.file = \"{script}\"" : "")}}
            ha.frontends.www { rules-see-changes = true, rules = ["{{edits.Replace(", ", "\", \"")}}"] }
            ha.{{key}} += "{{guard}}"
            """);
        Assert.StartsWith("503", (await SendAsync(Honest, "/a"))[9..]);
        if (!key.EndsWith("response-rules", StringComparison.Ordinal))
            Assert.Contains(new RouteStep("list", "list:x has no copy"), await TraceAsync(Honest));

        await UpdateAsync("/a bad");

        Assert.StartsWith("403", (await SendAsync(Honest, "/a"))[9..]);
        Assert.Equal("200", await StatusesAsync(Honest));
    }

    [Theory]
    [InlineData("deny if { var(txn.kind) bad } { path /a }", "503 200")]
    [InlineData("deny if { path,map(list:x) bad } { path /a }", "503 200")]
    [InlineData("deny if { var(txn.other) bad } or { hdr(user-agent) bad }", "200 200")]
    [InlineData("allow unless { var(txn.kind) bad }\", \"deny if { path /a }", "403 200")]
    [InlineData("basic-auth @USERS if { src -f list:x } { path /a }", "401 200")]
    public async Task Missing_copy_affects_only_the_requests_whose_guards_depend_on_it(string guard, string expected)
    {
        var users = Files.Write("users", "alice:$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6\n");
        Configure(Entry + $"""
            ha.frontends.www.rules-see-changes = true
            ha.frontends.www.rules = ["set-var txn.kind %[path,map(list:x)]", "set-header X-Kind %[var(txn.kind)]"]
            ha.backends.app.rules = ["{guard.Replace("@USERS", users)}"]
            """);

        Assert.Equal(expected, $"{(await SendAsync(Honest, "/a"))[9..12]} {await StatusesAsync(Honest)}");
    }

    [Fact]
    public async Task Connection_rule_resets_clients_while_its_map_has_no_copy()
    {
        Configure(Entry + "ha.frontends.www.connection-rules = [\"reject if { src,map(list:x) bad }\"]");
        Assert.Equal("", await SendAsync(Honest));

        await UpdateAsync("192.0.2.9 bad");

        Assert.Equal("200", await StatusesAsync(Honest));
    }

    private Task UpdateAsync(string? copy)
    {
        _copy = copy is null ? null : Encoding.UTF8.GetBytes(copy);
        return Proxy.UpdateDownloadsAsync();
    }

    private Task<string[]> GetAllAsync(params string[] targets) => Task.WhenAll(targets.Select(target => GetAsync(target)));

    private async Task<IEnumerable<RouteStep>> TraceAsync(string client) => await Proxy.AskAsync(new ProxyQuery.TraceRoute(
        new RouteQuery("www", IPAddress.Loopback, Endpoint, "", $"GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: {client}\r\n\r\n")));

    private async Task<string> StatusesAsync(params string[] clients) =>
        string.Join(' ', await Task.WhenAll(clients.Select(async client => (await SendAsync(client))[9..12])));

    /// <summary>Returns the whole response; empty after a reset.</summary>
    private async Task<string> SendAsync(string client, string target = "/", string preface = "", IPEndPoint? endpoint = null)
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(endpoint ?? Endpoint);
            var request = $"{preface}GET {target} HTTP/1.0\r\nHost: a.example\r\nX-Forwarded-For: {client}\r\n\r\n";
            await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
            return await new StreamReader(socket.GetStream()).ReadToEndAsync().WaitAsync(Patience);
        }
        catch (Exception error) when (error is IOException or SocketException or InvalidOperationException)
        {
            return "";
        }
    }
}
