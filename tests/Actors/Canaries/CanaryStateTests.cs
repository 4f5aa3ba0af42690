using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Canaries;
using HaActors.Actors.Commands;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Serving;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Canaries;

/// <summary>From the commands and leases to the pool of the backend a. The first server is the canary.</summary>
public sealed class CanaryStateTests
{
    private const string Address = "10.0.0.21:80";

    private static readonly CanaryShare Lease = new("run", 5);

    private OperatorIntent _intent = OperatorIntent.Empty;
    private NodeConfiguration _settings = SampleSites.Settings with
    {
        Frontends = [SampleSites.Settings.Frontends[0] with { Http = new() }],
    };

    private IntentCommands Commands => new(_settings, Snapshots.Of(1) with { Intent = _intent });

    [Fact]
    public void Canary_has_clients_only_during_its_lease()
    {
        Run(Commands.DrainAddress(new(Address, true)));
        Assert.Equal("new: 22; sticky: 21", DescribePool());
        Run(Commands.MarkCanaries(new("run", Select().Servers)));

        Assert.Equal("new: 22 21 (5%); sticky: ", DescribePool(Lease));
        Assert.Equal("new: 22; sticky: ", DescribePool());
        Assert.Equal("new: 22; sticky: ", DescribePool(Lease with { Run = "other" }));
    }

    [Fact]
    public void Canary_without_a_lease_is_the_last_resort_until_an_operator_drains_it()
    {
        Begin();
        Assert.Equal("new: 21; sticky: ", DescribePool(other: HealthState.Down));
        Assert.Equal("new: ; sticky: ", DescribePool(other: HealthState.Starting));

        Run(Commands.DrainAddress(new(Address, true)));
        Assert.Equal("new: ; sticky: ", DescribePool(Lease, HealthState.Down));
    }

    [Fact]
    public void Promotion_ends_the_drain_and_a_later_drain_keeps_sticky_clients()
    {
        var servers = Begin();

        Run(Commands.PromoteCanaries(new("run", servers, [new(Address, false)])));
        Assert.Equal("new: 21 22; sticky: ", DescribePool(Lease));
        Run(Commands.DrainAddress(new(Address, true)));
        Assert.Equal("new: 22; sticky: 21", DescribePool());
    }

    [Fact]
    public void Promotion_does_not_undo_a_later_drain_in_one_site()
    {
        var servers = Begin();
        Run(Commands.SetServer(new("b.test", Address, AdminState.Drain, null)));

        Assert.NotNull(Commands.PromoteCanaries(new("run", servers, [new(Address, false)])).Refusal);
    }

    [Fact]
    public void Run_is_refused_with_the_reason()
    {
        Assert.Contains("is not drained", Select().Refusal);
        Begin();
        Assert.Contains("has a canary already", Select(running: "run").Refusal);
        Assert.Contains("h1 runs 0.13", Select(isUpgraded: false).Refusal);
        Assert.Null(Select().Refusal);
        _settings = SampleSites.OnlyFrontend("redis");
        Assert.Contains("not HTTP", Select().Refusal);
    }

    [Fact]
    public void New_server_can_be_drained_before_it_is_added()
    {
        var complete = _settings;
        _settings = complete with { Backends = [.. complete.Backends.Select(each => each with { Servers = each.Servers[1..] })] };
        Assert.Contains("--new", Commands.DrainAddress(new(Address, true)).Refusal);
        Assert.Contains("must be HOST:PORT", Commands.DrainAddress(new("http://10.0.0.21", true) { IsNew = true }).Refusal);

        Run(Commands.DrainAddress(new(Address, true) { IsNew = true }));
        _settings = complete;

        Assert.Equal("new: 22; sticky: 21", DescribePool());
    }

    [Fact]
    public void Drain_for_some_backends_leaves_the_others()
    {
        Run(Commands.DrainAddress(new(Address, true) { OnlyBackends = ["b"] }));

        Assert.Equal(["b"], Select().Servers.Select(server => server.Backend));
        Assert.Empty(_intent.Addresses);
    }

    [Fact]
    public void Weight_of_an_address_holds_in_a_later_site_until_a_later_command()
    {
        var complete = _settings;
        _settings = complete with { Backends = complete.Backends[1..], Sites = complete.Sites[1..] };
        Run(Commands.SetServer(new(Address, "", null, 0)));
        _settings = complete;
        Assert.Equal("new: 22; sticky: 21", DescribePool());

        Run(Commands.SetServer(new("a.test", Address, null, -1)));
        Assert.Equal("new: 21 22; sticky: ", DescribePool());
        Run(Commands.SetServer(new("10.0.0.21", "", null, 0)));
        Assert.Equal("new: 22; sticky: 21", DescribePool());
        Run(Commands.SetServer(new(Address, "", null, -1)));
        Assert.Equal("new: 21 22; sticky: ", DescribePool());
    }

    private ImmutableArray<ServerName> Begin()
    {
        Run(Commands.DrainAddress(new(Address, true)));
        var servers = Select().Servers;
        Run(Commands.MarkCanaries(new("run", servers)));
        return servers;
    }

    private CanaryMessages.Selection Select(string running = "", bool isUpgraded = true)
    {
        var snapshot = Snapshots.Of(1).Reporting("h1", report => report with { HasCanaries = isUpgraded }) with { Intent = _intent };
        return new CanarySelector(_settings, snapshot, [running]).Select(new([Address], null));
    }

    private void Run(IntentCommand command)
    {
        Assert.Null(command.Refusal);
        _intent = command.Values.Aggregate(
            _intent, (intent, each) => intent.With(each.Key.Kind, each.Key.Subject, each.Value, each.MinStamp));
    }

    private string DescribePool(CanaryShare? lease = null, HealthState other = HealthState.Up)
    {
        var backend = _settings.Backends[0];
        var overrides = new CanaryMarks(_settings, _intent)
            .Apply(new AddressStates(_settings, _intent).ToOverrides(), lease is null ? [] : [lease]);
        var candidates = backend.Servers.Select(server => new ServerCandidate(
            server,
            server.Address == Address ? HealthState.Up : other,
            IPAddress.Parse(server.Host),
            overrides.StateOf("a", server.Name),
            overrides.WeightOf("a", server.Name, server.Weight)));
        var admitted = CanaryServers.Admit([.. candidates], server => overrides.Entries.GetValueOrDefault(("a", server.Name))?.Canary);
        var pool = PoolBuilder.Build(backend, admitted, IPAddress.None);
        return $"new: {List(pool.Servers)}; sticky: {List(pool.BoundOnly)}";

        string List(IEnumerable<PoolServer> servers) =>
            string.Join(' ', servers.Select(server => server.Host[^2..] + (server.IsCanary ? $" ({pool.Canary!.Percent}%)" : "")));
    }
}
