using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

/// <summary>Actors stop some time after the reload that outdates them, and can report until then.</summary>
public sealed class HealthStateStoreTests
{
    private static readonly AgentState Maintenance = AgentState.Initial.ApplyReply("maint");
    private static readonly ServerSettings Polled = new("s1", "10.0.0.1", 80, 1, false)
    {
        Health = ServerHealthSettings.None with { Agent = new AgentSettings(null, 9999, TimeSpan.FromSeconds(1), "") },
    };
    private static readonly ServerSettings Moved = Polled with { Host = "10.0.0.2" };

    private readonly HealthStateStore _store = new();

    [Fact]
    public void Late_reply_of_a_removed_agent_does_not_keep_its_server_in_maintenance()
    {
        _store.Prune(SettingsWith(Polled with { Health = ServerHealthSettings.None }), changed: null);

        _store.Agents.Set("app", Polled, Maintenance);

        Assert.Null(_store.Agents.Get("app", "s1"));
    }

    [Fact]
    public void Late_result_for_a_former_address_does_not_replace_the_current_one()
    {
        var passed = new HealthMessages.ServerChecked("app", "s1", HealthState.Up, new(ProbeCode.L4OK, "", default), default);
        _store.Prune(SettingsWith(Moved), changed: null);
        _store.Set(Moved, passed);

        _store.Set(Polled, passed with { State = HealthState.Down });

        Assert.Same(passed, _store.Get("app", Moved));
    }

    [Fact]
    public void Replication_channels_of_a_server_that_is_down_reach_the_next_program()
    {
        var replica = new ProbeResult(ProbeCode.L7ROLE, "", default) { Upstreams = "uuid1" };
        var failure = new ProbeResult(ProbeCode.L4CON, "", default);
        var next = new HealthStateStore();

        foreach (var last in new[] { replica, failure, failure })
            _store.Set(Polled, new("app", "s1", HealthState.Down, last with { AsPrimary = new(HealthState.Down, last) }, default));
        next.Import(_store.Export());

        var known = next.Get("app", Polled)!.Last;
        Assert.Equal((ProbeCode.L4CON, "uuid1", "uuid1"), (known.Code, known.Upstreams, known.AsPrimary!.Last.Upstreams));
    }

    [Fact]
    public void Late_reply_of_the_agent_at_a_former_address_is_not_routed()
    {
        var reply = new HealthMessages.AgentStateChanged("app", "s1", Maintenance) { Address = Polled.Address };

        Assert.False(LateMessages.IsOutdated(reply, SettingsWith(Polled)));
        Assert.True(LateMessages.IsOutdated(reply, SettingsWith(Moved)));
    }

    private static NodeConfiguration SettingsWith(ServerSettings server) =>
        Samples.Settings("h1", []) with { Backends = [Samples.Backend with { Servers = [server] }] };
}
