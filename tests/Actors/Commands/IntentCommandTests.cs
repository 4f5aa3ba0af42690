using HaActors.Actors.Commands;
using HaActors.Actors.Intent;
using HaActors.Actors.Monitoring;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Commands;

/// <summary>Commands that overlap with each other or with a change of configuration.</summary>
public sealed class IntentCommandTests
{
    private NodeConfiguration _settings = Samples.Settings("h1", Samples.Vips(2));
    private OperatorIntent _intent = OperatorIntent.Empty;

    private IntentCommands Commands => new(_settings, Snapshots.Of(3) with { Intent = _intent });

    private ServerCommands Servers => new(_settings, _settings, _intent);

    [Fact]
    public void Move_without_preemption_is_done_on_the_owner_and_otherwise_names_the_drain()
    {
        var settings = _settings with { Vips = [.. _settings.Vips.Select(vip => vip with { Preempt = false })] };
        var commands = new IntentCommands(settings, Snapshots.Of(3).Owning("h2", "v1"));

        Assert.True(commands.Move("v1", "h2") is { Refusal: null, Values: [] });
        Assert.Contains("haactors node drain h2", commands.Move("v1", "h1").Refusal);
    }

    [Fact]
    public void Drill_restores_the_previous_pins()
    {
        Run(Commands.Pin("v1", "h1"));
        Run(Commands.HoldForDrill("v1", "h1"));
        Run(Commands.HoldForDrill("v2", "h2"));
        Run(Commands.MoveForDrill("v1", "h3"));
        Assert.Equal("h3", _intent.Pins["v1"]);

        Run(Commands.EndDrill());

        Assert.Equal(KeyValuePair.Create("v1", "h1"), Assert.Single(_intent.Pins));
        Assert.Empty(_intent.DrillMarkers);
    }

    [Fact]
    public void Servers_of_mail_users_can_be_drained_but_not_changed()
    {
        var backend = new BackendSettings("imap", BalanceAlgorithm.User, false, null, [new("s1", "10.0.0.21", 143, 100, false)]);
        var other = ServerEntry.Create("s2", "10.0.0.22:143");
        _settings = _settings with { Backends = [backend] };

        Assert.Null(Commands.SetServer(new("imap", "s1", AdminState.Drain, null)).Refusal);
        Assert.Contains("balance = user", Commands.SetServer(new("10.0.0.21", "", null, 5)).Refusal);
        Assert.Contains("balance = user", Servers.Add(new("imap", other)).Refusal);
        Assert.Contains("balance = user", Servers.SetAddress(new("imap", "s1", other)).Refusal);
    }

    [Fact]
    public void Drill_does_not_undo_a_later_pin()
    {
        Run(Commands.HoldForDrill("v1", "h1"));
        Run(Commands.Pin("v1", "h3"));

        Assert.NotNull(Commands.MoveForDrill("v1", "h2").Refusal);
        Run(Commands.EndDrill());
        Assert.Equal("h3", _intent.Pins["v1"]);
    }

    [Fact]
    public void Drill_on_a_second_node_is_refused()
    {
        Run(Commands.HoldForDrill("v1", "h1"));
        _settings = Samples.Settings("h2", _settings.Vips);

        Assert.Equal("a drill on h1 holds v1", Commands.HoldForDrill("v1", "h1").Refusal);
    }

    [Theory]
    [InlineData(IntentKey.ServerState, "maint", true)]
    [InlineData(IntentKey.ServerState, "ready", false)]
    [InlineData(IntentKey.AddedServer, "x 192.0.2.2:80", false)]
    public void Waiting_removal_does_not_undo_a_later_command(string kind, string value, bool removes)
    {
        _intent = _intent.With(IntentKey.AddedServer, "app/x", "x 192.0.2.1:80").With(IntentKey.ServerState, "app/x", "drain");
        var version = Servers.StatusOf("app", "x").Version;

        _intent = _intent.With(kind, "app/x", value);

        Assert.Equal(removes, Servers.Remove(new("app", "x") { IfDrainedAt = version }).Refusal is null);
    }

    [Fact]
    public void Commands_for_renamed_objects_are_announced_and_reported_until_they_are_discarded()
    {
        Run(Commands.SetServer(new("app", "s1", AdminState.Maint, null)));
        Run(Commands.SetServer(new("app", "s2", AdminState.Ready, null)));
        Run(Commands.SetFrontend(new("www", AdminState.Drain)));
        Run(Commands.Pin("v1", "h2"));
        Assert.Empty(IntentProblems.Find(_settings, _intent));
        var renamed = _settings with { Vips = [], Frontends = [], Backends = [Samples.Backend with { Name = "shop" }] };

        Assert.Equal(
            ["frontend-state www = drain", "pin v1 = h2", "server-state app/s1 = maint"],
            OrphanedCommands.Predict(_settings, renamed, _intent));
        _settings = renamed;
        Assert.Equal(3, IntentProblems.Find(_settings, _intent).Count());

        Run(Servers.Remove(new("app", "s1")));
        Run(Commands.SetFrontend(new("www", AdminState.Ready)));
        Run(Commands.Unpin("v1"));
        Assert.Empty(IntentProblems.Find(_settings, _intent));
    }

    private void Run(IntentCommand command)
    {
        Assert.Null(command.Refusal);
        foreach (var (key, value, stamp) in command.Values)
            _intent = _intent.With(key.Kind, key.Subject, value, stamp);
    }
}
