using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Health;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Events;

public sealed class EventLogTests : VirtualTimeTest
{
    [Fact]
    public void Master_transitions_are_logged_with_cause_and_gap()
    {
        var log = Start(EventLogActor.Props(Replication));

        log.Tell(Vip(VipState.Backup, "startup"));
        log.Tell(
            Vip(VipState.Master, "masterNoResponse") with
            {
                GapMs = 152.5,
                Timing = "detected in 151.5 ms, decided in 0.2, announced in 0.8 ms",
            });
        log.Tell(Vip(VipState.Master, "masterNoResponse") with { Priority = 200 });
        log.Tell(new VipMessages.VipWarning("web", "10.0.0.101 is also claimed by 02:00:00:00:00:ee"));
        log.Tell(Vip(VipState.Backup, "higher priority heard"));

        var rows = QueryEvents(log, "web");
        Assert.Equal(
            [
                "backup to master: masterNoResponse (detected in 151.5 ms, decided in 0.2, announced in 0.8 ms)",
                "10.0.0.101 is also claimed by 02:00:00:00:00:ee",
                "master to backup: higher priority heard",
            ], rows.Select(row => row.Text));
        Assert.Equal([152.5, null, null], rows.Select(row => row.GapMs));
    }

    [Fact]
    public void Server_going_down_is_logged_with_the_failed_health_check()
    {
        var log = Start(EventLogActor.Props(Replication));

        foreach (var state in new[] { HealthState.Starting, HealthState.Up, HealthState.GoingDown, HealthState.Down, HealthState.Down })
        {
            var server = new HealthMessages.BackendServer(
                "s1", "10.0.0.1:80", 100, state, new ProbeResult(ProbeCode.L4CON, "refused", TimeSpan.Zero), DateTimeOffset.UnixEpoch);
            log.Tell(new HealthMessages.BackendChanged("app", false, [server]));
        }

        Assert.Equal(["up: L4CON refused", "down: L4CON refused"], QueryEvents(log, "app/s1").Select(row => row.Text));
    }

    [Fact]
    public void Notify_program_failure_is_logged()
    {
        var log = Start(EventLogActor.Props(Replication));

        log.Tell(new EventMessages.NotifyFailed("app/s1", "notify-up failed: PROCERR exit code 1"));

        Assert.Equal(["notify-up failed: PROCERR exit code 1"], QueryEvents(log, "app/s1").Select(row => row.Text));
    }

    [Fact]
    public void Removal_of_kernel_state_by_another_program_is_logged()
    {
        var log = Start(EventLogActor.Props(Replication));

        log.Tell(new EventMessages.KernelStateRemoved("address 10.0.0.101 on lo", "set again"));

        Assert.Equal(["system: set again"], QueryEvents(log, "address 10.0.0.101 on lo").Select(row => $"{row.Kind}: {row.Text}"));
    }

    [Fact]
    public void Repeated_event_does_not_evict_other_events()
    {
        var log = Start(EventLogActor.Props(Replication));
        log.Tell(new EventMessages.CommandExecuted("app/s1", "maint, by pbm"));

        for (var i = 0; i < 3000; i++)
            log.Tell(new EventMessages.KernelStateRemoved("settings of vrrp.55", "set again"));

        Assert.Single(QueryEvents(log, "app/s1"));
        Assert.Equal(EventRateLimiter.Burst, QueryEvents(log, "settings of vrrp.55").Count);
    }

    [Fact]
    public void Backend_command_is_listed_for_each_of_its_servers()
    {
        var log = Start(EventLogActor.Props(Replication));

        log.Tell(new EventMessages.CommandExecuted("app", "app/s1: maint, by pbm"));
        log.Tell(new EventMessages.CommandExecuted("app/s2", "app/s2: ready, by pbm"));

        Assert.Equal(["app/s1: maint, by pbm"], QueryEvents(log, "app/s1").Select(row => row.Text));
    }

    [Fact]
    public void Certificate_expiry_warning_is_logged_once()
    {
        var log = Start(EventLogActor.Props(Replication));
        foreach (var days in new[] { 5, 5, 4 })
        {
            var last = new ProbeResult(ProbeCode.L6OK, $"warning: the certificate expires in {days} d; Tls13", TimeSpan.Zero);
            log.Tell(
                new HealthMessages.BackendChanged(
                    "app", false, [new("s1", "10.0.0.1:443", 100, HealthState.Up, last, DateTimeOffset.UnixEpoch)]));
        }

        Assert.Equal(
            ["the certificate expires in 5 d", "the certificate expires in 4 d"],
            QueryEvents(log, "app/s1").Select(row => row.Text).Where(text => !text.StartsWith("up")));
    }

    [Fact]
    public void Vip_without_an_eligible_node_is_logged_once()
    {
        var world = PlannerInputs.Of(1, 1);
        world = world with { Vips = [world.Vips[0] with { Eligible = ["mail01"] }] };
        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Contains(
            ChangeEvents.Detect(Plan.None, plan), change => change.Subject == "v1" && change.Text.Contains("no eligible node:"));
        Assert.DoesNotContain(ChangeEvents.Detect(plan, plan with { Epoch = 2 }), change => change.Subject == "v1");
    }

    [Fact]
    public void Plan_is_logged_with_each_move_drain_and_pin()
    {
        var plan = PlacementPlanner.CreatePlan(
            PlannerInputs.Of(2, 2) with { Pins = Plan.None.Pins.Add("v1", "h2"), Drains = Plan.None.Drains.Add("h9") });

        Assert.Equal(
            [
                "plan 1 2 of 2 VIPs are assigned a node", "plan v1 plan 1: pinned to h2", "plan v2 plan 1: placed on h1: balance",
                "drain h9 drained by an operator", "pin v1 pinned to h2 by an operator",
            ],
            ChangeEvents.Detect(Plan.None, plan).Select(change => $"{change.Kind} {change.Subject} {change.Text}"));
    }

    [Fact]
    public void Membership_changes_are_logged()
    {
        var view = Snapshots.Of(3).View;
        var silent = Snapshots.Of(3).With("h2", node => node with { Reachable = false }).View;

        Assert.Equal(["h2 up to unreachable"], ChangeEvents.Detect(view, silent).Select(change => $"{change.Subject} {change.Text}"));
        Assert.Equal(
            ["h3 removed from the cluster (was at 127.77.0.13:1)"],
            ChangeEvents.Detect(view, Snapshots.Of(2).View).Select(change => $"{change.Subject} {change.Text}"));
        Assert.Equal(
            ["h3 joined from 127.77.0.13:1"],
            ChangeEvents.Detect(Snapshots.Of(2).View, view).Select(change => $"{change.Subject} {change.Text}"));
        var leaving = Snapshots.Of(3).With("h3", node => node with { Status = MemberStatus.Exiting }).View;
        Assert.Equal(
            ["h3 left 127.77.0.13:1"],
            ChangeEvents.Detect(leaving, Snapshots.Of(2).View).Select(change => $"{change.Subject} {change.Text}"));
        Assert.Empty(ChangeEvents.Detect(view, view));
    }

    [Fact]
    public void Members_of_the_first_snapshot_are_not_logged_as_joined()
    {
        var log = Start(EventLogActor.Props(Replication));
        log.Tell(Snapshots.Of(2));

        log.Tell(Snapshots.Of(3));

        Assert.Equal(["h3 joined from 127.77.0.13:1"], QueryEvents(log, "").Select(row => $"{row.Subject} {row.Text}"));
    }

    [Fact]
    public void Duplicate_event_is_stored_once_and_the_oldest_are_evicted()
    {
        var buffer = new EventBuffer(3);
        for (var i = 1; i <= 5; i++)
        {
            buffer.Add(Event(i), nowUnixMs: 100);
            buffer.Add(Event(i), nowUnixMs: 100);
        }

        Assert.Equal([3, 4, 5], buffer.GetNewest(10, 0, _ => true).Select(happened => happened.Sequence));
        Assert.Equal([5], buffer.GetNewest(1, 0, _ => true).Select(happened => happened.Sequence));
        Assert.Equal([5], buffer.GetNewest(10, 4, _ => true).Select(happened => happened.Sequence));
        Assert.Equal(5, buffer.Last);
    }

    [Fact]
    public void Older_events_that_arrive_late_do_not_evict_newer_events()
    {
        var buffer = new EventBuffer(3);
        foreach (var number in new[] { 4, 5, 6, 1, 2, 3 })
            buffer.Add(Event(number), nowUnixMs: 100);

        Assert.Equal([4, 5, 6], buffer.GetNewest(10, 0, _ => true).Select(happened => happened.Sequence));
        Assert.Empty(buffer.GetNewest(10, 3, _ => true));
    }

    [Fact]
    public void Event_with_a_future_timestamp_is_evicted_in_arrival_order()
    {
        var buffer = new EventBuffer(1);
        buffer.Add(Event(9000), nowUnixMs: 100);
        buffer.Add(Event(101), nowUnixMs: 101);

        Assert.Equal(101, Assert.Single(buffer.GetNewest(10, 0, _ => true)).Sequence);
    }

    [Fact]
    public void Flood_of_events_of_one_kind_does_not_evict_other_kinds()
    {
        var buffer = new EventBuffer(5);
        buffer.Add(Event(1), long.MaxValue);
        for (var i = 2; i <= 20; i++)
            buffer.Add(Event(i) with { Kind = "server", Subject = $"app/s{i}" }, long.MaxValue);

        Assert.Equal([1, 17, 18, 19, 20], buffer.GetNewest(10, 0, _ => true).Select(happened => happened.Sequence));
    }

    private static EventMessages.NodeEvent Event(int number) => new("h1", 1, number, number, "vip", "web", "", -1);

    private static VipMessages.VipStateChanged Vip(VipState state, string cause) => new("web", state, 100, DateTimeOffset.UnixEpoch, cause);

    private IReadOnlyList<EventMessages.EventRow> QueryEvents(IActorRef log, string subject)
    {
        log.Tell(new EventMessages.GetEvents(100, subject, 0));
        return Expect<EventMessages.EventTable>().Rows;
    }
}
