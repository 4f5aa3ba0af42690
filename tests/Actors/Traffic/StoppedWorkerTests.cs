using System.Text;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Replication;
using HaActors.Actors.Traffic;
using HaActors.Actors.Traffic.Cache;
using HaActors.Net.Health;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

/// <summary>The actors continue while the worker's replies are outstanding.</summary>
public sealed class StoppedWorkerTests : VirtualTimeTest
{
    private readonly TaskCompletionSource _resumed = new();

    [Fact]
    public void Failure_of_a_backend_is_reported_although_a_silent_worker_has_not_confirmed_the_pool()
    {
        var traffic = StartTraffic();
        DataPlane.Resumed = _resumed.Task;
        DataPlane.Silence = Task.CompletedTask;

        FailServers(traffic);

        Assert.True(Received<HealthMessages.BackendChanged>()[^1].Failed);
        Expect<TrafficMessages.AllCountersRead>();
    }

    [Fact]
    public void Status_does_not_run_ahead_of_a_busy_worker()
    {
        var traffic = StartTraffic();
        DataPlane.Resumed = _resumed.Task;

        FailServers(traffic);

        Assert.DoesNotContain(Received<HealthMessages.BackendChanged>(), changed => changed.Failed);
        ResumeAndExpect(message => message is HealthMessages.BackendChanged { Failed: true });
    }

    [Fact]
    public void Pushed_counters_are_published_at_once_and_replace_the_poll()
    {
        StartTraffic();
        Received<object>();

        for (var i = 0; i < 5; i++)
        {
            DataPlane.PushCounters();
            Assert.Single(Received<TrafficMessages.AllCountersRead>());
            Advance(Timings.CountersInterval);
        }
    }

    [Fact]
    public void Drain_does_not_end_on_old_counters()
    {
        var traffic = StartTraffic();
        DataPlane.Resumed = _resumed.Task;

        traffic.Tell(new TrafficMessages.DrainSessions(TimeSpan.FromMinutes(1)));
        DataPlane.PushCounters();
        Advance(TimeSpan.FromSeconds(3));

        Assert.Empty(Received<TrafficMessages.SessionsDrained>());
        ResumeAndExpect(message => message is TrafficMessages.SessionsDrained);
    }

    [Fact]
    public void Purge_of_a_peer_is_acknowledged_only_after_the_worker_has_applied_it()
    {
        var purges = Start(PurgeActor.Props(Replication, Services.Purges, DataPlane));
        var page = new ReplicationMessages.Page(1, 5, Encoding.UTF8.GetBytes("""
            {"origin":"a","number":1,"purge":{"backend":"","host":"a.example","target":"/"}}
            """));
        DataPlane.Resumed = _resumed.Task;

        purges.Tell(page);
        purges.Tell(page);

        Assert.Empty(Received<ReplicationMessages.Ack>());
        ResumeAndExpect(message => message is ReplicationMessages.Ack);
    }

    [Fact]
    public void Changes_are_replicated_while_a_full_copy_awaits_the_worker()
    {
        var hasReplied = false;
        var outbox = new Outbox(ReadAll, 1000);
        outbox.Enqueue("change"u8.ToArray());

        Assert.Equal("change\n"u8.ToArray(), outbox.NextPage(1, 1)!.Entries.ToArray());
        Assert.Null(outbox.NextPage(1, 2));
        hasReplied = true;
        Assert.Equal("copy\n"u8.ToArray(), outbox.NextPage(1, 3)!.Entries.ToArray());

        IEnumerable<byte[]?> ReadAll()
        {
            while (!hasReplied)
                yield return null;
            yield return "copy"u8.ToArray();
        }
    }

    private static void FailServers(IActorRef traffic)
    {
        var result = new ProbeResult(ProbeCode.L4CON, "", TimeSpan.Zero);
        traffic.Tell(new HealthMessages.ServerChecked("app", "s1", HealthState.Down, result, DateTimeOffset.UnixEpoch));
        traffic.Tell(new HealthMessages.ServerChecked("app", "s2", HealthState.Down, result, DateTimeOffset.UnixEpoch));
    }

    private IActorRef StartTraffic()
    {
        var traffic = Start(TrafficSupervisor.Props(Samples.Settings("h1", []), Services.Traffic, Timings));
        Expect<TrafficMessages.ListenersReady>();
        return traffic;
    }

    // The replies may arrive on other threads, so this waits in real time.
    private void ResumeAndExpect(Predicate<object> condition)
    {
        _resumed.SetResult();
        FishForMessage(condition, TimeSpan.FromMinutes(1));
    }
}
