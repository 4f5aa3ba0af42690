using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Maintenance;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Health;

namespace HaActors.Host.Tests.Admin;

public sealed class MaintenanceConsoleTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("maintenance", "akka.loglevel = ERROR");
    private readonly List<string> _drained = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Theory]
    [InlineData(true, "no", false)]
    [InlineData(true, "yes", true)]
    [InlineData(false, "no", true)]
    public async Task Drain_that_takes_a_service_down_asks_on_a_terminal_and_warns_a_script(bool isInteractive, string consent, bool drains)
    {
        var result = await Create(isInteractive).DrainNodeAsync("owner", "no", "1s", consent);

        Assert.Equal((drains, drains, !drains), (result.Ok, _drained.Count > 0, result.Confirmation is not null));
        Assert.Contains("takes down db", drains ? result.Warning : result.Text);
    }

    [Fact]
    public async Task Harmless_drain_neither_asks_nor_warns()
    {
        var result = await Create(isInteractive: true).DrainNodeAsync("idle", "no", "1s", "no");

        Assert.Equal((true, null), (result.Ok, result.Warning));
    }

    [Fact]
    public async Task Drain_of_the_node_of_the_last_server_warns_that_it_stays_in_service()
    {
        var result = await Create(isInteractive: true).DrainNodeAsync("host", "no", "1s", "no");

        Assert.True(result.Ok);
        Assert.Matches("stays in service.* db", result.Warning);
    }

    [Theory]
    [InlineData("", "owner")]
    [InlineData("host", "")]
    public async Task Plan_shows_the_same_and_changes_nothing(string lose, string drain)
    {
        var result = await Create(isInteractive: true).PlanAsync(lose, drain, "", "json");

        Assert.Contains("takes down db", result.Warning);
        Assert.Empty(_drained);
    }

    [Theory]
    [InlineData("", "standby")]
    [InlineData("standby", "")]
    public async Task Plan_names_the_connections_of_a_node_without_the_vip(string lose, string drain) => Assert.StartsWith(
        "standby still serves 10 connections to v1.", (await Create(isInteractive: true).PlanAsync(lose, drain, "", "json")).Warning);

    [Theory]
    [InlineData("writer", true)]
    [InlineData("spare", false)]
    public async Task Drain_of_a_galera_writer_announces_the_end_of_its_sessions(string node, bool isAnnounced)
    {
        var result = await Create(isInteractive: true).DrainNodeAsync(node, "no", "1s", "no");

        Assert.Equal((true, isAnnounced), (result.Ok, $"{result.Warning}".Contains("closed after 10 s", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "beta", "a.test@beta")]
    [InlineData("eu", "beta", "a.test@beta")]
    [InlineData("", "own", "a.test")]
    public async Task Preview_names_the_part_of_a_site_that_stops_serving(string failed, string drained, string expected)
    {
        var guardian = _system.ActorOf(Props.Create(() => new SiteGuardian(failed)));
        var preview = new MaintenancePreview(new NodeConsole(guardian, TimeSpan.FromSeconds(30), TestReloader.Create()));

        Assert.Equal(new($"This takes down {expected} for new clients.", IsOutage: true), await preview.OfNodeLossAsync(drained));
    }

    private MaintenanceConsole Create(bool isInteractive)
    {
        var drained = _drained;
        var console = new NodeConsole(
            _system.ActorOf(Props.Create(() => new Guardian(drained))), TimeSpan.FromSeconds(30), TestReloader.Create());
        return new MaintenanceConsole(console, isInteractive, _ => { }, default);
    }

    /// <summary>A site with two routes. Each backend has one server, on the node of the same name.</summary>
    private sealed class SiteGuardian : ReceiveActor
    {
        public SiteGuardian(string failed)
        {
            Receive<AdminMessages.WhatIf>(_ => Sender.Tell(new AdminMessages.WhatIfTable([], null)));
            Receive<StatusMessages.GetService>(query =>
                Sender.Tell(Report([failed, .. (query.After?.Servers ?? []).Select(server => server.Backend)])));
        }

        private static StatusMessages.ServiceReport Report(string[] failed)
        {
            ImmutableArray<BackendView> backends = [Create("beta", "a.test@beta"), Create("eu", "a.test@eu"), Create("own", "a.test")];
            var ofRoutes = backends.All(backend => backend.ServesClients) ? EntryState.Up : EntryState.Partial;
            var state = failed.Contains("own") ? EntryState.Down : ofRoutes;
            return new([], []) { Backends = backends, Entries = [new("a.test", state, backends, []) { Kind = EntryKind.Site }] };

            BackendView Create(string name, string title) =>
                new(name, title, [new("s1", $"{name}:1", HealthState.Up, ServerCondition.Usable, default) { Node = name }])
                {
                    ServesClients = !failed.Contains(name),
                };
        }
    }

    /// <summary>The service db fails if the VIP leaves the node "owner", or without its server on the node "host".</summary>
    private sealed class Guardian : ReceiveActor
    {
        public Guardian(List<string> drained)
        {
            Receive<AdminMessages.WhatIf>(query =>
                Sender.Tell(new AdminMessages.WhatIfTable(query.Node == "owner" ? [new("v1", "owner", "h2", "plan", "")] : [], null)));
            Receive<StatusMessages.GetService>(query => Sender.Tell(
                Report(query.After is null or { Servers.IsEmpty: true, Moves.IsEmpty: true } ? EntryState.Up : EntryState.Down)));
            Receive<AdminMessages.DrainNode>(drain =>
            {
                drained.Add(drain.Node);
                Sender.Tell(new AdminMessages.ChangeResult(true, "done"));
            });
        }

        private static StatusMessages.ServiceReport Report(EntryState state)
        {
            var server = new ServerView("s1", "a:1", HealthState.Up, ServerCondition.Usable, default) { Node = "host" };
            var writer = server with { Node = "writer", IsPrimary = true };
            var spare = server with { Name = "s2", Node = "spare", Condition = ServerCondition.Standby, IsSpareWriter = true };
            var galera = new BackendView("galera", "galera", [writer, spare]);
            var backend = new BackendView("db", "db", [server]);
            return new([], [])
            {
                Backends = [backend, galera],
                Entries = [new("db", state, [backend], []) { Kind = EntryKind.Service }],
                Kept = ImmutableDictionary<string, KeptConnections>.Empty.Add("standby", new([new("v1", 10)], Resets: 0)),
            };
        }
    }
}
