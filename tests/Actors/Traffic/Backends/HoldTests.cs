using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>
/// <c>hold-failed-servers</c> with the active server s1 and the backup s2. A step is a server's number and what happens to it.
/// </summary>
public sealed class HoldTests : VirtualTimeTest
{
    private static readonly BackendSettings Pair = Samples.Backend with
    {
        Check = Samples.Check,
        HoldsFailedServers = true,
        Servers = [.. Samples.Backend.Servers.Select(server => server with { Backup = server.Name == "s2" })],
    };

    private readonly ServerCounters[] _counters = [new("app", "s1", 0, 0, 0, 0, 0), new("app", "s2", 0, 0, 0, 0, 0)];
    private IActorRef _backend = ActorRefs.Nobody;
    private int _probes;

    [Theory]
    [InlineData("1up 2up 1refuses 2client wait", "s1", "s2")]
    [InlineData("1up 2up 1silent 2client wait 1rising 1up wait", "s1", "s2")]
    [InlineData("1up 2up 1silent 2client 1up wait", "s1", "s2")]
    [InlineData("1up 2up 2falling 1client wait 2silent", "s2", "s1")]
    [InlineData("1up 2up 1idle 2refuses", "s2", "s1")]
    [InlineData("2up 1refuses 2client wait", "s1", "s2")]
    [InlineData("1up 2up 1maint 1refuses 1ready 1refuses 2client wait", "s1", "s2")]
    public void Server_that_fails_while_another_has_clients_is_held(string steps, string held, string pool) =>
        Assert.Equal((held, pool), Run(steps));

    [Theory]
    [InlineData("1up 2up 1refuses wait 1rising 1up wait", "s1")]
    [InlineData("1up 2up 1falling 2client wait 1up wait", "s1")]
    [InlineData("1up 2up 1idle 1client 2falling wait 2silent wait", "s1")]
    [InlineData("1up 2up 2unlinked 1client wait 2rising wait 2up wait", "s1")]
    [InlineData("1up 2up 1idle 1falling 2refuses 1client wait 1refuses", "")]
    [InlineData("1up 2up 1maint 1refuses 2idle 1ready 2client wait 1up", "s1")]
    public void Nothing_is_held_without_clients_a_link_or_a_current_failure(string steps, string pool) =>
        Assert.Equal(("", pool), Run(steps));

    [Theory]
    [InlineData("1up 2up 1silent", "s2")]
    [InlineData("1up 2up 1unlinked 2unlinked 2up", "")]
    [InlineData("1up 2up 2falling 1silent 2up", "")]
    [InlineData("1up 2up 1silent 2silent 2up 1rising", "")]
    [InlineData("1up 2up 1silent 2silent 2up 1up wait", "s1")]
    [InlineData("1up 2up 1silent 2silent 2up long", "s2")]
    [InlineData("1up 2up 1refuses 2refuses 2up wait", "s2")]
    [InlineData("2up 1silent", "")]
    public void Backup_waits_for_a_silent_active_server_only_after_an_outage_of_both(string steps, string pool) =>
        Assert.Equal(("", pool), Run(steps));

    [Theory]
    [InlineData("1up 2refuses 1client wait", "")]
    [InlineData("1up 2refuses 2up 2refuses 1client wait", "s2")]
    public void Added_server_is_exempt_until_it_has_been_up(string steps, string held)
    {
        var settings = Samples.Settings("h1", []);
        Services.HealthStates.Restrict(settings with { Backends = [Pair with { Servers = Pair.Servers[..1] }] });
        Services.HealthStates.Prune(settings with { Backends = [Pair] }, changed: null);

        Assert.Equal((held, "s1"), Run(steps));
    }

    [Theory]
    [InlineData("ready")]
    [InlineData("maint")]
    public void Hold_is_the_state_maint_until_the_next_command(string command)
    {
        var key = new IntentKey(IntentKey.ServerState, "app/s1");
        var intent = OperatorIntent.Empty.Merge([IntentEntry.CreateNext(null, key, "ready", nowUnixMs: 900, "h2")]);

        intent = intent.Merge(ServerHolds.Create(intent, "app", "s1", nowUnixMs: 5, "h1"));
        Assert.Equal(AdminState.Maint, intent.Overrides.StateOf("app", "s1"));
        Assert.Equal("app/s1", Assert.Single(ServerHolds.Find(intent)).Subject);
        Assert.Empty(ServerHolds.Create(intent, "app", "s1", nowUnixMs: 6, "h1"));

        Assert.Empty(ServerHolds.Find(intent.Merge([IntentEntry.CreateNext(intent.Entries[key], key, command, nowUnixMs: 7, "h2")])));
    }

    private (string Held, string Pool) Run(string steps)
    {
        _backend = Start(BackendActor.Props(Pair, Samples.Settings("h1", []).Node, Services.Traffic));
        foreach (var step in steps.Split(' '))
        {
            if (step is "wait" or "long")
                Advance(TimeSpan.FromSeconds(step == "wait" ? 1.5 : 60));
            else
                Apply(step[0] - '1', step[1..]);
        }

        var held = Received<HealthMessages.HoldServer>().Select(hold => hold.Server).Distinct();
        return (string.Join(' ', held), string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name)));
    }

    private void Apply(int index, string change)
    {
        var (server, before) = (Pair.Servers[index], _counters[index]);
        if (change is "client" or "idle")
        {
            _counters[index] = change == "idle" ? before with { Sessions = 1 } : before with { Total = before.Total + 1 };
            DataPlane.Servers = [.. _counters];
            return;
        }

        _backend.Tell(change is "maint" or "ready"
            ? OverrideTable.Empty.With([new TrafficOverride("app", server.Name, change, TrafficOverride.AsConfigured, 1, "h1")])
            : CreateResult(server, change));
        Advance(Tick);
    }

    private HealthMessages.ServerChecked CreateResult(ServerSettings server, string change)
    {
        var (state, code) = change switch
        {
            "up" => (HealthState.Up, ProbeCode.L4OK),
            "rising" => (HealthState.GoingUp, ProbeCode.L4OK),
            "falling" => (HealthState.GoingDown, ProbeCode.L4TOUT),
            "refuses" => (HealthState.Down, ProbeCode.L4CON),
            _ => (HealthState.Down, ProbeCode.L4TOUT),
        };
        var last = new ProbeResult(code, $"probe {++_probes}", default)
        {
            IsPortClosed = change == "refuses",
            IsOwnLinkDown = change == "unlinked",
        };
        return new HealthMessages.ServerChecked("app", server.Name, state, last, Clock.GetUtcNow());
    }
}
