using System.Text.Json.Nodes;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Health;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Alerts;

/// <summary>The only server of shop.test is down.</summary>
public sealed class AlertCommandsTests : IDisposable
{
    private const string Site = """ha.sites."shop.test" { aliases = [www.shop.test], to = "10.0.0.1:80", https = off }""";

    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("alerts-test");
    private readonly ManualClock _clock = new();
    private readonly ManagedNode _node;

    public AlertCommandsTests()
    {
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), TestConfig.Text(TestConfig.Node + Site), () => TestConfig.Machine);
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian())), TestTimeout, reloader);
        _node = new ManagedNode(console, _system) { Alerts = new(_clock) };
    }

    public void Dispose() => _system.Terminate().Wait(TestTimeout);

    [Theory]
    [InlineData("", "")]
    [InlineData("shop.test", "shop.test")]
    [InlineData("WWW.shop.test", "shop.test")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("server 10.0.0.1:80", "server 10.0.0.1:80")]
    public async Task Silence_is_listed_and_covers_its_cause_until_it_expires(string name, string id)
    {
        var result = await RunAsync("silence", ("-name", name), ("-for", "2h"));

        Assert.EndsWith("are silenced until 1970-01-01 02:00:00Z", result.Text);
        Assert.Equal(["silenced server 10.0.0.1:80", $"silence {id}"], await ShowAsync());
        _clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal(["unsent server 10.0.0.1:80"], await ShowAsync());
    }

    [Theory]
    [InlineData("shop.tset", "1h", "shop.tset: must be a site")]
    [InlineData("10.0.0", "1h", "10.0.0: must be a site")]
    [InlineData("shop.test", "3", "-for 3: must be a duration")]
    [InlineData("shop.test", "0s", "-for 0s: must be a duration")]
    [InlineData("shop.test", "31d", "-for 31d: must be a duration")]
    public async Task Invalid_silence_is_rejected(string name, string time, string error)
    {
        var result = await RunAsync("silence", ("-name", name), ("-for", time));

        Assert.False(result.Ok);
        Assert.StartsWith(error, result.Text);
        Assert.Empty(_node.Alerts.Read());
    }

    [Theory]
    [InlineData("www.shop.test", 1, null)]
    [InlineData("", 0, null)]
    [InlineData("blog.test", 2, false)]
    public async Task Unsilence_ends_the_named_silence_or_all(string name, int remaining, bool? changed)
    {
        await RunAsync("silence", ("-name", "shop.test"));
        await RunAsync("silence", ("-name", "10.0.0.1"));

        var result = await RunAsync("unsilence", ("-name", name));

        Assert.Equal((true, changed), (result.Ok, result.Changed));
        Assert.Equal(remaining, (await ShowAsync()).Count(row => row.StartsWith("silence ", StringComparison.Ordinal)));
    }

    private async Task<List<string>> ShowAsync() =>
        [.. JsonNode.Parse((await RunAsync("show", ("-o", "json"))).Text)!.AsArray().Select(row => $"{row!["state"]} {row["id"]}")];

    private Task<CommandResult> RunAsync(string name, params (string Switch, string Value)[] switches) =>
        Palettes.All.Single(command => $"{command}" == $"alerts {name}").RunAsync(_node, switches, _ => { }, CancellationToken.None);

    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            var backend = new BackendView("shop", "shop.test", [Views.Server("s", "10.0.0.1:80", HealthState.Down)])
            {
                Site = "shop.test",
                Entries = ["shop.test"],
            };
            var service = new StatusMessages.ServiceReport([], [])
            {
                Backends = [backend],
                Entries = [new EntryView("shop.test", EntryState.Down, [backend], [])],
            };
            Receive<StatusMessages.GetService>(_ => Sender.Tell(service));
            Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable([])));
            Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable([])));
            Receive<AdminMessages.GetNodes>(_ => Sender.Tell(new AdminMessages.NodeTable([])));
            Receive<AdminMessages.GetTraffic>(_ => Sender.Tell(new AdminMessages.TrafficTable([])));
            Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(new AdminMessages.CertificateTable([])));
        }
    }
}
