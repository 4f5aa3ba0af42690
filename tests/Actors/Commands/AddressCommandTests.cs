using HaActors.Actors.Commands;
using HaActors.Actors.Intent;
using HaActors.Actors.Tests.Serving;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Commands;

/// <summary>Commands accept the names that the operator wrote, and store the generated ones.</summary>
public sealed class AddressCommandTests
{
    private OperatorIntent _intent = OperatorIntent.Empty;
    private NodeConfiguration _settings = SampleSites.Settings;

    private IntentCommands Commands => new(_settings, Snapshots.Of(1) with { Intent = _intent });

    [Theory]
    [InlineData("a", SampleSites.First, "a1")]
    [InlineData("A.test", "10.0.0.21:80", "a1")]
    [InlineData("b.test", "10.0.0.22", "b2")]
    [InlineData("b.test", "", "b1 b2")]
    [InlineData("10.0.0.21:80", "", "a1 b1 c1")]
    [InlineData("10.0.0.22", "", "a2 b2 c2")]
    public void Set_server_selects_by_site_address_or_host(string backend, string server, string drained)
    {
        Run(Commands.SetServer(new(backend, server, AdminState.Drain, null)));

        Assert.Equal(drained, In(AdminState.Drain));
    }

    [Theory]
    [InlineData("10.0.0.2", "", "there is no backend 10.0.0.2; available: a.test, b.test, c.test")]
    [InlineData("", "", "there is no backend ; available: a.test, b.test, c.test")]
    [InlineData("a.test/x", "", "there is no backend a.test/x; available: a.test, b.test, c.test")]
    [InlineData("a.test", "10.0.0.21:81", "site a.test has no server 10.0.0.21:81; available: 10.0.0.21:80, 10.0.0.22:80")]
    public void Unknown_name_is_refused(string backend, string server, string refusal) =>
        Assert.Equal(refusal, Commands.SetServer(new(backend, server, AdminState.Drain, null)).Refusal);

    [Fact]
    public void Drain_of_a_host_and_its_end_leave_maintenance_as_it_is()
    {
        Run(Commands.SetServer(new("b.test", "10.0.0.21", AdminState.Maint, null)));

        Assert.Equal(
            "10.0.0.21:80: drain (a.test, c.test)\n10.0.0.21:80: maint (b.test)", Run(Commands.DrainAddress(new("10.0.0.21", true))));
        Assert.Equal(("a1 c1", "b1"), (In(AdminState.Drain), In(AdminState.Maint)));
        Run(Commands.DrainAddress(new("10.0.0.21", false)));
        Assert.Equal(("", "b1"), (In(AdminState.Drain), In(AdminState.Maint)));
    }

    [Fact]
    public void Path_that_shares_the_servers_of_its_site_is_set_only_if_it_was_before()
    {
        _settings = _settings with { Backends = _settings.Backends.SetItem(1, _settings.Backends[1] with { SharesServersOf = "a" }) };

        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Assert.Equal("a1 c1", In(AdminState.Drain));
        Run(Commands.SetServer(new("b", SampleSites.First, AdminState.Drain, null)));
        Run(Commands.DrainAddress(new("10.0.0.21", false)));
        Assert.Equal("", In(AdminState.Drain));
    }

    [Fact]
    public void Drain_is_one_entry_that_covers_later_sites_and_ends_for_absent_ones()
    {
        Configure("ab");
        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Configure("ac");
        Assert.Equal(("a1 c1", "address-state 10.0.0.21 = drain"), (In(AdminState.Drain), Stored()));

        Configure("");
        Assert.Equal("10.0.0.21: ready", Run(Commands.DrainAddress(new("10.0.0.21", false))));
        Assert.Empty(OrphanedCommands.Find(_settings, _intent));
        Configure("abc");
        Assert.Equal("", In(AdminState.Drain));
    }

    [Fact]
    public void Latest_command_for_server_address_or_host_decides_although_the_clock_stands_still()
    {
        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Run(Commands.SetServer(new("b.test", "10.0.0.21", AdminState.Ready, null)));
        Assert.Equal("a1 c1", In(AdminState.Drain));
        Run(Commands.DrainAddress(new("10.0.0.21:80", false)));
        Assert.Equal("", In(AdminState.Drain));
        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Run(Commands.SetServer(new("b.test", "10.0.0.21", null, 5)));
        Assert.Equal("a1 b1 c1", In(AdminState.Drain));
    }

    [Fact]
    public void Drain_ends_when_each_server_was_set_ready()
    {
        Configure("a");
        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Run(Commands.SetServer(new("a", "", AdminState.Ready, null)));

        Compact();

        Configure("abc");
        Assert.Equal("", In(AdminState.Drain));
    }

    [Theory]
    [InlineData("abc", "abc", true)]
    [InlineData("ab", "a", true)]
    [InlineData("a", "a", false)]
    [InlineData("ab", "abc", false)]
    public void Drain_of_an_earlier_release_becomes_one_entry_unless_that_widens_it(string drained, string sites, bool isMigrated)
    {
        Configure(sites);
        foreach (var site in drained)
            _intent = _intent.With(IntentKey.ServerState, $"{site}/{SampleSites.First}", "drain", now: 7);
        var before = Stored();

        Compact();
        Assert.EndsWith(before, Stored());
        Compact();

        Assert.Equal(isMigrated ? "address-state 10.0.0.21:80 = drain" : before, Stored());
    }

    [Fact]
    public void Undrain_discards_the_entry_of_a_removed_site()
    {
        _intent = _intent.With(IntentKey.ServerState, $"gone/{SampleSites.First}", "drain");

        Run(Commands.DrainAddress(new("10.0.0.21", false)));

        Assert.Empty(OrphanedCommands.Find(_settings, _intent));
    }

    [Fact]
    public void Only_the_latest_drain_of_a_primary_decides_whether_its_sessions_may_finish()
    {
        var check = Samples.Check with { Probe = new MysqlProbeSettings("") { Role = new(DatabaseRole.Primary, default) } };
        _settings = _settings with { Backends = [.. _settings.Backends.Select(backend => backend with { Check = check })] };

        Run(Commands.DrainAddress(new("10.0.0.21", true) { HasGrace = true }));
        Assert.True(HasGrace());
        Run(Commands.SetServer(new("a.test", "10.0.0.21", AdminState.Drain, null)));
        Assert.False(HasGrace());
        Run(Commands.DrainAddress(new("10.0.0.21", false)));
        Run(Commands.DrainAddress(new("10.0.0.21", true) { HasGrace = true }));
        Assert.True(HasGrace());
        Run(Commands.DrainAddress(new("10.0.0.21", true)));
        Assert.False(HasGrace());

        bool HasGrace() => new AddressStates(_settings, _intent).ToOverrides().Entries[("a", SampleSites.First)].HasGrace;
    }

    private void Configure(string sites) =>
        _settings = SampleSites.Settings with { Backends = SampleSites.Settings.Backends.RemoveAll(each => !sites.Contains(each.Name)) };

    private void Compact() => _intent = _intent.Merge(new AddressMigration(_settings, _intent).Compact());

    private string Stored() =>
        string.Join(", ", _intent.Entries.Values.Where(entry => entry.Value.Length > 0).Select(OrphanedCommands.Describe));

    private string Run(IntentCommand command)
    {
        _intent = command.Values.Aggregate(
            _intent, (intent, each) => intent.With(each.Key.Kind, each.Key.Subject, each.Value, each.MinStamp));
        return command.Describe(_intent);
    }

    private string In(AdminState state) => string.Join(
        ' ',
        from backend in SampleSites.Settings.Backends
        from server in backend.Servers.Index()
        where new AddressStates(_settings, _intent).ToOverrides().StateOf(backend.Name, server.Item.Name) == state
        select $"{backend.Name}{server.Index + 1}");
}
