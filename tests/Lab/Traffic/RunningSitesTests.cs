using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Sites on a real node, where a configuration passes the actors and the worker's channel before a request sees it.</summary>
public sealed partial class RunningSitesTests
{
    private const string Host = "a", Address = "10.77.0.11";

    // Every guard follows every other one, and itself.
    private static readonly Guard[] Guards = [.. "0011220210".Select(digit => (Guard)(digit - '0'))];

    private static string AccessLog => Path.Combine(LabNetwork.StateFolder, "access.log");

    [Fact]
    public void Every_response_during_random_reloads_is_that_of_the_old_or_the_new_configuration()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/gtlsclient"), "needs gtlsclient: Debian package ngtcp2-client");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var guarded = new GuardedFrontends(Host, Address);
        var random = new Random(4);
        using var node = Start(RandomSites.Create(random, 0) + guarded.Configure(Guards[0], 0));
        var before = ProbeAll();
        for (var revision = 1; revision < Guards.Length; revision++)
        {
            using var reloaded = new ManualResetEventSlim();
            var seen = new List<string[]>();
            var client = NamespaceThread.Start(Host, () =>
            {
                while (seen.Count < 1000 && !reloaded.Wait(1))
                    seen.Add(ProbeAll());
            });
            var next = RandomSites.Create(random, revision) + guarded.Configure(Guards[revision], revision);
            guarded.KeepClients(Guards[revision - 1], Guards[revision], () =>
            {
                Reload(node, next);
                reloaded.Set();
            });
            client.Join();
            guarded.AssertHttp3(Guards[revision]);

            var after = ProbeAll();
            Assert.NotEqual(before, after);
            Assert.NotEmpty(seen);
            foreach (var (probe, response) in seen.SelectMany(round => round.Index()))
                Assert.Contains(response, new[] { before[probe], after[probe] });
            before = after;
        }

        var servers = ListServers(node);
        node.Stop();
        File.Delete(node.Log);
        node.Start();
        AwaitStart(node);
        Assert.Equal(before, ProbeAll());
        Assert.Equal(servers, ListServers(node));
        guarded.AssertHttp3(Guards[^1]);
    }

    [Fact]
    public void Route_trace_and_access_log_name_the_site_and_the_address_of_its_server()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        var sites = $"ha.log.sessions.to = \"{AccessLog}\"\nha.sites.\"a.test\" {{ to = @A, paths.\"/api\".to = @B }}\n";
        using var node = Start(sites);

        var route = node.Pbm("lb", "route", "-url", "http://a.test/api/x").Output;
        Assert.Contains("server of a.test/api.", route);
        Assert.DoesNotContain("site-a_test", route);
        Assert.Contains("site-a_test", node.Pbm("lb", "route", "-url", "http://a.test/", "-o", "json").Output);
        ProbeAll();
        AwaitLogged($" sites-http a.test/{Address}:8082 ");

        Reload(node, sites + "ha.frontends.sites-http.log-format = json");
        ProbeAll();
        AwaitLogged("\"site\":\"a.test\"");
        AwaitLogged("\"backend\":\"site-a_test\"");
        AwaitLogged($"\"server_address\":\"{Address}:8081\"");
    }

    private static LabNode Start(string sites)
    {
        Programs.Serve(Host, "first", $"{Address}:8081");
        Programs.Serve(Host, "second", $"{Address}:8082");
        Await("the servers listen", () => Listens(8081) && Listens(8082));
        var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start(Complete(sites), node);
        AwaitStart(node);
        return node;

        static bool Listens(int port) => Programs.RunIn(Host, "ss", "-Hltn").Output.Contains($":{port} ");
    }

    private static void AwaitStart(LabNode node) =>
        Await("the node serves", () => File.Exists(node.Log) && File.ReadAllText(node.Log).Contains($"node {Host} serves"));

    private static string[] ListServers(LabNode node) =>
        [.. node.ShowTable("lb").Select(row => $"{row["backend"]} {row["server"]} {row["address"]} {row["admin"]} {row["weight"]}")];

    private static void Reload(LabNode node, string sites)
    {
        File.WriteAllText(Programs.SharedConfig, Complete(sites));
        var (status, output, error) = node.Pbm("config", "reload");
        Assert.True(status == 0, output + error);
    }

    private static string Complete(string sites)
    {
        var users = Path.Combine(LabNetwork.StateFolder, "users");
        File.WriteAllText(users, RandomSites.Users);
        return $"ha.cluster {{ name = lab, seeds = [\"{Address}:4053\"] }}\nha.site-defaults.https = off\n{sites}\n"
            .Replace("@A", $"\"{Address}:8081\"").Replace("@B", $"\"{Address}:8082\"").Replace("@USERS", users);
    }

    private static string[] ProbeAll()
    {
        string[] responses = [];
        NamespaceThread.Start(Host, () => responses = [.. RandomSites.Probes.Select(probe => Fetch(probe.Url, probe.Login))]).Join();
        return responses;
    }

    private static string Fetch(string url, string login)
    {
        using var client = new TcpClient { ReceiveTimeout = 60_000 };
        client.Connect(IPAddress.Parse(Address), 80);
        var slash = url.IndexOf('/');
        var head = $"GET {url[slash..]} HTTP/1.0\r\nHost: {url[..slash]}\r\n{login}".TrimEnd();
        client.GetStream().Write(Encoding.UTF8.GetBytes($"{head}\r\n\r\n"));
        return string.Join(", ", ConfiguredParts().Matches(new StreamReader(client.GetStream()).ReadToEnd()));
    }

    private static void AwaitLogged(string text) =>
        Await($"the log has {text}", () => File.Exists(AccessLog) && File.ReadAllText(AccessLog).Contains(text));

    private static void Await(string what, Func<bool> condition) => Poll.Until(condition, TimeSpan.FromMinutes(2), what);

    [GeneratedRegex(@"HTTP/1\.. \d+|(Location|X-Site|X-Frontend): \S+|first|second", RegexOptions.IgnoreCase)]
    private static partial Regex ConfiguredParts();
}
