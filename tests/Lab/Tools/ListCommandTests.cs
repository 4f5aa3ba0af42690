using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Tools;

/// <summary>Sends HAProxy and a node the same commands for lists, maps and tables, and compares replies, routes and refusals.</summary>
public sealed partial class ListCommandTests
{
    private const int RunsPerSeed = 60;

    private const string Backends = """
        backend one
            http-request return status 200 content-type text/plain lf-string "one %[var(txn.area)]"
        backend two
            http-request return status 200 content-type text/plain lf-string "two %[var(txn.area)]"
        backend other
            http-request return status 200 content-type text/plain lf-string "other %[var(txn.area)]"
        """;

    [Fact]
    public void Generated_commands_have_the_replies_and_the_effects_that_they_have_in_HAProxy()
    {
        using var twins = new TwinProxies();
        twins.Start($$"""
                http-request deny deny_status 403 if { src -f {{TwinProxies.Write("sources.lst", "127.0.0.2\n127.0.0.2\n")}} 127.0.0.7 }
                http-request deny deny_status 405 if { hdr_ip(x-real-ip) -f {{TwinProxies.Write("real.lst", "10.0.0.6\n")}} }
                http-request deny deny_status 404 if { hdr(host) -i -f {{TwinProxies.Write("hosts.lst", "# none\ne.test\n")}} }
                http-request deny deny_status 410 if { path_beg -f {{TwinProxies.Write("empty.lst", "")}} }
                http-request deny deny_status 429 if { path_reg -f {{TwinProxies.Write("patterns.lst", "^/x\n")}} }
                http-request set-var(txn.area) path,map_beg({{TwinProxies.Write("areas.map", "/a two words\n")}},none)
                use_backend %[req.hdr(host),lower,map({{TwinProxies.Write("routes.map", "a.test one\nb.test two\na.test two\n")}},other)]
                default_backend other
            {{Backends}}
            """);
        var generator = new ListCommandGenerator();
        HashSet<string> results = [], names = [];

        foreach (var seed in TestSeeds.List("HA_SOCKET_SEEDS", 2))
        {
            var random = new Random(seed);
            foreach (var (step, command) in Enumerable.Range(0, RunsPerSeed).SelectMany(_ => generator.CreateRun(random)).Index())
            {
                names.Add(string.Join(' ', command.Split(' ')[..2]));
                if (command.StartsWith("get acl", StringComparison.Ordinal))
                    Assert.StartsWith("Unknown command 'get acl'. Instead: haactors lb route", twins.Node.Send(command));
                else
                    twins.Compare($"seed {seed}, step {step}: {command}", twin => RemoveIds(twin.Send(command)));
                for (var i = 0; i < 3; i++)
                {
                    var client = random.Next(1, 9);
                    var host = random.GetItems(ListCommandGenerator.Hosts, 1)[0];
                    var path = random.GetItems(ListCommandGenerator.Paths, 1)[0];
                    var subject = $"seed {seed}, step {step}: {host}{path} from {client} after {command}";
                    results.Add(twins.Compare(subject, twin => twin.Get(client, host, path)).Split(' ')[0]);
                }
            }
        }

        Assert.Equal(["200", "403", "404", "405", "410", "429"], results.Order());
        Assert.Equal(HelpPattern().Matches(twins.Haproxy.Send("help")).Select(name => name.Value).Order(), names.Order());
    }

    [Fact]
    public void Key_is_deleted_and_set_only_in_the_current_version()
    {
        using var twins = new TwinProxies();
        var map = TwinProxies.Write("a.map", "a.test one\nb.test one\n");
        twins.Start($"    use_backend %[req.hdr(host),map({map},other)]\n{Backends}");
        twins.Node.Send($"prepare map {map}; add map @1 {map} a.test two; add map @1 {map} b.test two");

        twins.Node.Send($"del map {map} a.test; set map {map} b.test other");

        Assert.Matches(@"^\S+ b.test other\n+$", twins.Node.Send($"show map {map}"));
        Assert.Matches(@"^\S+ a.test two\n\S+ b.test two\n+$", twins.Node.Send($"show map @1 {map}"));
    }

    [Fact]
    public void Version_whose_input_has_not_arrived_whole_is_not_committed()
    {
        using var twins = new TwinProxies();
        var map = TwinProxies.Write("a.map", "a.test one\n");
        twins.Start($"    http-request set-var(txn.area) path\n    use_backend %[req.hdr(host),map({map},other)]\n{Backends}");
        string[] inputs =
        [
            "<<\na.test two\nincomplete\n",
            $"<<\n{string.Concat(Enumerable.Repeat("a.test two\n", 100_000))}",
            $"a.test {new string('x', 20_000)}",
        ];

        foreach (var (index, input) in inputs.Index())
        {
            Assert.Equal($"New version created: {index + 1}\n\n", twins.Node.Send($"prepare map {map}"));
            // The node may close the connection before it has read everything.
            var error = Record.Exception(() => twins.Node.Send($"add map @{index + 1} {map} {input}"));
            Assert.True(error is null or IOException or SocketException);
            Assert.Contains("has lost entries", twins.Node.Send($"commit map @{index + 1} {map}"));
        }

        Assert.StartsWith("Missing version number.", twins.Node.Send($"clear map @ {map}"));
        Assert.Equal("200 one /", twins.Node.Get(1));
    }

    [Fact]
    public void Set_map_switches_the_rules_that_look_up_a_fixed_key()
    {
        using var twins = new TwinProxies();
        var map = TwinProxies.Write("a.map", "active one\nwww one\nMaintenance off\nclosed 0\n");
        twins.Start($$"""
                http-request deny deny_status 503 if { str(Maintenance),map({{map}}) -m str on }
                http-request deny deny_status 403 if { str(closed),map({{map}}) -m bool }
                http-request deny deny_status 410 if { str(gone),map({{map}}) -m found }
                http-request set-var(txn.area) str(active),map({{map}})
                use_backend %[var(txn.area)] if { path /a }
                use_backend %[fe_name,map({{map}})] if { path /b }
                use_backend %[str(active),map({{map}},other)]
                default_backend other
            {{Backends}}
            """);
        string Change(string command, string entry) => twins.Compare($"{command} {entry}", twin =>
            twin.Send($"{command} map {map} {entry}").Trim() + string.Join(',', "abc".Select(path => twin.Get(1, path: $"/{path}"))));

        Assert.Equal("200 two two,200 one two,200 two two", Change("set", "active two"));
        Assert.Equal("200 two two,200 two two,200 two two", Change("set", "www two"));
        Assert.Equal("200 other ,200 two ,200 other ", Change("del", "active"));
        Assert.Equal("410,410,410", Change("add", "gone yes"));
        Assert.Equal("403,403,403", Change("set", "closed 1"));
        Assert.Equal("503,503,503", Change("set", "Maintenance on"));
    }

    [Fact]
    public void Script_finds_a_list_by_its_id_and_an_entry_by_its_reference_and_adds_a_payload()
    {
        using var twins = new TwinProxies();
        var (list, map) = (TwinProxies.Write("a.lst", "127.0.0.2\n127.0.0.3\n"), TwinProxies.Write("a.map", ""));
        var copied = TwinProxies.Write("domains.map", "example one\n");
        twins.Start($$"""
                http-request set-var(txn.area) path
                http-request deny if { src -f {{list}} }
                use_backend %[req.hdr(host),map_dom({{copied}})] if { path /copied }
                use_backend %[req.hdr(host),map({{map}},other)]
            {{Backends}}
            """);

        Assert.Equal("200 other /403", twins.Compare("del acl", twin =>
        {
            var id = twin.Send("show acl").Split('\n').Single(line => line.Contains($"({list})", StringComparison.Ordinal)).Split(' ')[0];
            twin.Send($"del acl #{id} #{twin.Send($"show acl #{id}").Split(' ')[0]}");
            return $"{twin.Get(2)}{twin.Get(3)}";
        }));
        twins.Compare("payload", twin => twin.Send($"add map {map} <<\na.test one\nb.test\ttwo\n") + twin.Get(1) + twin.Get(1, "b.test"));
        Assert.StartsWith($"The import has copied the entries of {copied}", twins.Node.Send($"add map {copied} test two"));
        Assert.Equal("\nPermission denied\n\nPermission denied\n\n", twins.Node.Send($"operator;show acl {list};clear table www"));
    }

    [Fact]
    public void Help_desk_finds_and_unblocks_a_client_under_the_name_of_its_table()
    {
        using var twins = new TwinProxies();
        twins.Start($$"""
                http-request set-var(txn.area) path
                http-request track-sc0 src table per.client
                http-request track-sc1 src table errors
                http-request deny deny_status 429 if { sc_http_req_rate(0) gt 3 }
                http-request deny deny_status 403 if { sc_http_err_rate(1) gt 5 }
                http-request deny deny_status 404 if { path /missing }
                default_backend one
            backend per.client
                stick-table type ip size 100k expire 1h store http_req_rate(1h)
            backend errors
                stick-table type ip size 100k expire 1h store http_err_rate(1h)
            {{Backends}}
            """);
        string Request(int client, int count, string path = "/") => twins.Compare(
            $"requests of {client}", twin => Enumerable.Range(0, count).Select(_ => twin.Get(client, path: path)).ToList()[^1]);
        string Show(string arguments) => twins.Compare(arguments, twin => string.Join(
            ' ', RatePattern().Matches(twin.Send($"show table {arguments}")).Select(row => $"{row.Groups[1]} {row.Groups[2]}").Order()));
        void Clear(string arguments) => twins.Compare(arguments, twin => twin.Send($"clear table {arguments}"));

        Assert.Equal(("429", "429", "200 one /"), (Request(2, 4), Request(3, 5), Request(4, 1)));
        Assert.Equal("127.0.0.2 http_req_rate(3600000)=4", Show("per.client key 127.0.0.2"));
        Assert.Equal("127.0.0.3 http_req_rate(3600000)=5", Show("per.client data.http_req_rate gt 4"));
        Clear("per.client key 127.0.0.2");
        Assert.Equal(("200 one /", "429"), (Request(2, 1), Request(3, 1)));
        Clear("per.client data.http_req_rate ge 2");
        Assert.Equal("127.0.0.2 http_req_rate(3600000)=1 127.0.0.4 http_req_rate(3600000)=1", Show("per.client"));

        // The import has made a limit of the error rate.
        for (var i = 0; i < 6; i++)
        {
            Clear("per.client");
            Assert.Equal("404", Request(5, 1, "/missing"));
        }

        Assert.Equal("127.0.0.5 http_err_rate(3600000)=6", Show("errors key 127.0.0.5"));
        Assert.Equal("403", Request(5, 1));
        Clear("errors key 127.0.0.5");
        Assert.Equal("200 one /", Request(5, 1));
    }

    [Fact]
    public void Rate_of_a_site_is_cleared_by_key_or_with_the_whole_table_but_not_by_a_filter()
    {
        using var twins = new TwinProxies();
        twins.Start($"    default_backend one\n{Backends}", """
            ha.sites."a.test" { respond = "up", https = off, rate-limit = "1/1h" }
            ha.frontends.sites-http.limits.all { over = "src http-req-rate 1000/1m", then = "deny 429" }
            """);
        var site = twins.Node with { Port = 80 };
        Assert.Equal(("200 up", "429"), (site.Get(2), site.Get(2)));

        Assert.DoesNotContain("http_req_rate(3600000)", site.Send("show table sites-http"));
        site.Send("clear table sites-http data.http_req_rate gt 0");
        Assert.Equal("429", site.Get(2));
        site.Send("clear table sites-http key 127.0.0.2");
        Assert.Equal(("200 up", "429"), (site.Get(2), site.Get(2)));
        site.Send("clear table sites-http");
        Assert.Equal("200 up", site.Get(2));
    }

    // References and the IDs and descriptions of lists differ.
    private static string RemoveIds(string reply) => reply.StartsWith("# id", StringComparison.Ordinal)
        ? string.Join('\n', VersionPattern().Matches(reply).Select(list => $"{list.Groups[1]} {list.Groups[2]}").Order())
        : ReferencePattern().Replace(reply, "");

    [GeneratedRegex(@"(?<=^  )\w+ (?:acl|map)\b", RegexOptions.Multiline)]
    private static partial Regex HelpPattern();

    [GeneratedRegex(@"^-?\d+ \((/[^)]+)\) .*(curr_ver=\d+ next_ver=\d+)", RegexOptions.Multiline)]
    private static partial Regex VersionPattern();

    [GeneratedRegex("^0x[0-9a-f]+ ", RegexOptions.Multiline)]
    private static partial Regex ReferencePattern();

    [GeneratedRegex(@"key=(\S+) use=0 exp=\d+ (.*)")]
    private static partial Regex RatePattern();
}
