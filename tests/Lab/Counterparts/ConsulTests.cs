using System.Text.Json;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ConsulTests
{
    private const string Api = "http://127.0.0.1:8500/v1";

    [Fact]
    public void Instances_become_servers_despite_an_unresolvable_one_and_a_service_that_exceeds_a_response()
    {
        using var site = new CounterpartSite();
        using var consul = Start("consul", Installed("consul"), "agent", "-dev", "-bind", "127.0.0.1", "-hcl", "disable_update_check=true");
        Await("Synced node info", () => LogOf("consul"));
        Register("app", ["127.0.1.1", "127.0.1.2", "elsewhere.test"]);
        Register("large", Enumerable.Range(0, 1200).Select(i => $"127.1.{i / 200}.{(i % 200) + 1}"));
        Programs.Start(
            """
            ha.backends.app.discovery { srv = "_app._tcp.service.consul", name-servers = "127.0.0.1:8600" }
            ha.backends.large.discovery { srv = "_large._tcp.service.consul", name-servers = "127.0.0.1:8600" }
            """,
            site.Node);

        Await("^2 1200$", () => Column(site.Node, "discovery", "servers"));
        Assert.Matches("skipped elsewhere.test.*may be incomplete", Column(site.Node, "discovery", "error"));
        Await("^100 100 ", () => Column(site.Node, "lb", "weight"));

        Assert.Equal("true", Put("catalog/deregister", new { Node = "n", ServiceID = "127.0.1.2" }));
        Await("^1 1200$", () => Column(site.Node, "discovery", "servers"));
        Assert.Contains("agent.dns: request served", LogOf("consul"));
        Assert.DoesNotMatch(@"\[(WARN|ERROR)\] +agent.dns", LogOf("consul"));
    }

    private static void Register(string service, IEnumerable<string> hosts)
    {
        Assert.Equal("true", Put("catalog/register", new { Node = "n", Address = "127.0.0.1" }));
        var instances = hosts.Select(host => new { ID = host, Service = service, Address = host, Port = 8080 });
        // A transaction has at most 64 operations.
        foreach (var batch in instances.Select(each => new { Service = new { Verb = "set", Node = "n", Service = each } }).Chunk(64))
            Assert.Matches("\"Errors\": *null", Put("txn", batch));
    }

    private static string Put(string path, object body) =>
        Run("curl", "-sS", "--noproxy", "*", "-X", "PUT", "-d", JsonSerializer.Serialize(body), $"{Api}/{path}");
}
