using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Proxy;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary><c>lb route</c> behind a frontend in mode tcp that passes other names to the sites.</summary>
public sealed class PassthroughRouteTests : SiteProxyTest
{
    [Theory]
    [InlineData("a.test/admin", "on", "on", "frontend +front.*frontend +sites-https.*site +a.test /admin.*status 403")]
    [InlineData("a.test/", "on", "on", "site +a.test.*only usable server of a.test")]
    [InlineData("a.test/admin", "off", "off", "client +127.0.0.1.*only usable server of a.test")]
    [InlineData("a.test/", "off", "on", "sites-https has accept-proxy, but gets no PROXY header")]
    [InlineData("shop.test/", "on", "on", "only usable server of backend shop")]
    public async Task Trace_follows_the_connection_into_the_sites(string url, string sends, string accepts, string expected)
    {
        using var ca = new TestCa();
        var front = TestPorts.NextEndpoint();
        var issued = ca.Issue("a.test");
        var site = $$"""
            "a.test" { to = @A, https = on, certificate = "{{issued.Certificate}}", key = "{{issued.Key}}"
              paths."/admin".allow = "127.0.0.1" }
            """;
        var more = $$"""
            ha.frontends.sites-https { bind = "{{TlsEndpoint}}", accept-proxy = {{accepts}} }
            ha.services.front { listen = "{{front}}", to = "{{TlsEndpoint}}", proxy-protocol = {{sends}} }
            ha.frontends.front.server-names = ["shop.test shop"]
            ha.backends.shop.servers = [@B]
            """;
        Configure(site, more);
        var system = ActorSystem.Create("route-test");
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), TestConfig.Text(TextOf(site, more)), () => TestConfig.Machine);
        var plane = Plane;
        var console = new RouteConsole(new NodeConsole(system.ActorOf(Props.Create(() => new Tracer(plane))), Timeout, reloader));

        var result = await console.TraceAsync(
            $"https://{url.Replace("/", $":{front.Port}/")}", "", "GET", RouteConsole.DefaultClient, "Host: a.test", "table");

        await system.Terminate();
        Assert.Matches($"(?s){expected}", result.Text);
    }

    private sealed class Tracer : ReceiveActor
    {
        public Tracer(DataPlane plane) =>
            Receive<DiagnosisMessages.TraceRoute>(trace => Sender.Tell(new DiagnosisMessages.Route(plane.TraceRoute(trace.Query))));
    }
}
