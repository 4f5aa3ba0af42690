using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands;

public sealed class RouteConsoleTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("route-test");

    public void Dispose() => _system.Terminate().Wait(TestTimeout);

    [Theory]
    [InlineData("", "Host: 10.77.0.101")]
    [InlineData("Cookie: a=1", "Host: 10.77.0.101|Cookie: a=1")]
    [InlineData("host: shop.example.com", "host: shop.example.com")]
    public async Task Route_trace_shows_the_client_address_and_uses_exactly_one_host_header(string header, string sent)
    {
        var start = TestConfig.Text(TestConfig.Node + TestConfig.App + "ha.frontends.www { bind = \"*:80\", mode = http, backend = app }");
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), start, () => TestConfig.Machine);
        var console = new RouteConsole(new NodeConsole(_system.ActorOf(Props.Create(() => new HeadEcho())), TestTimeout, reloader));

        var result = await console.TraceAsync("http://10.77.0.101/", "", "GET", RouteConsole.DefaultClient, header, "table");

        Assert.Matches(@"client +192\.0\.2\.1\b", result.Text);
        Assert.Contains($"GET / HTTP/1.1|{sent}||", result.Text);
    }

    private sealed class HeadEcho : ReceiveActor
    {
        public HeadEcho() => Receive<DiagnosisMessages.TraceRoute>(trace => Sender.Tell(
            new DiagnosisMessages.Route([new RouteStep("result", trace.Query.Head.ReplaceLineEndings("|"))])));
    }
}
