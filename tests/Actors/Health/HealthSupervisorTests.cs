using System.Collections.Concurrent;
using Akka.Actor;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

/// <summary>Which checks the supervisor starts and ends, and when.</summary>
public sealed class HealthSupervisorTests : VirtualTimeTest
{
    [Fact]
    public void Agent_checks_are_staggered()
    {
        var agent = new AgentSettings(null, 9999, TimeSpan.FromSeconds(2), "");
        ServerSettings[] servers =
        [
            .. Enumerable.Range(0, 4).Select(i =>
                new ServerSettings($"s{i}", "127.0.0.1", 80, 100, false) { Health = ServerHealthSettings.None with { Agent = agent } }),
        ];
        var starts = new RecordingScheduler();

        Start(HealthSupervisor.Props(
            Samples.Settings("h1", []) with { Backends = [Samples.Backend with { Check = null, Servers = [.. servers] }] },
            Services.Health with { Checks = starts },
            Timings));

        Until(() => starts.All.Count == 4);
        Assert.Equal([0, 50, 100, 150], starts.All.Select(start => start.Delay.TotalMilliseconds).Order());
        Assert.Equal([0.25, 0.5, 0.75, 1], starts.All.Select(start => start.Phase).Order());
    }

    [Fact]
    public void Reload_of_one_backend_does_not_affect_the_health_checks_of_other_backends()
    {
        var starts = new RecordingScheduler();
        var other = Samples.Backend with { Name = "other" };
        var settings = Samples.Settings("h1", []) with { Backends = [Samples.Backend, other] };
        var health = Start(HealthSupervisor.Props(settings, Services.Health with { Checks = starts }, Timings));
        Until(() => starts.All.Count == 4);

        var more = other with { Servers = other.Servers.Add(new ServerSettings("s3", "127.0.0.1", 8083, 100, false)) };
        Reload(Samples.Backend, more);
        Until(() => starts.All.Count == 4 + 3);
        Assert.Equal(2, starts.Ended);

        Reload(Samples.Backend);
        Until(() => starts.Ended == 2 + 3);
        Assert.Equal(4 + 3, starts.All.Count);

        void Reload(params BackendSettings[] backends)
        {
            health.Tell(new ReloadMessages.StopBackends(["other"]));
            Expect<ReloadMessages.BackendsStopped>();
            health.Tell(new ReloadMessages.BackendsReplaced(settings with { Backends = [.. backends] }, ["other"]));
        }
    }

    [Fact]
    public void Servers_whose_backend_and_server_names_concatenate_identically_get_separate_checks()
    {
        var starts = new RecordingScheduler();
        var server = Samples.Backend.Servers[0] with
        {
            Health = ServerHealthSettings.None with { Agent = new AgentSettings(null, 9999, TestTimeout, "") },
        };
        BackendSettings Of(string backend, string name) => Samples.Backend with { Name = backend, Servers = [server with { Name = name }] };

        var health = Start(
            HealthSupervisor.Props(
                Samples.Settings("h1", []) with { Backends = [Of("web-eu", "1"), Of("web", "eu-1")] },
                Services.Health with { Checks = starts },
                Timings));
        Until(() => starts.All.Count >= 4);
        health.Tell(new HealthMessages.AgentStateChanged("web", "eu-1", AgentState.Initial));

        Expect<HealthMessages.AgentStateChanged>();
        Assert.Equal((4, 0), (starts.All.Count, starts.Ended));
    }

    [Fact]
    public void First_probes_are_staggered_across_all_backends()
    {
        var starts = new RecordingScheduler();

        Start(
            HealthSupervisor.Props(
                Samples.Settings("h1", []) with { Backends = [Samples.Backend, Samples.Backend with { Name = "other" }] },
                Services.Health with { Checks = starts },
                Timings));

        Until(() => starts.All.Count == 4);
        Assert.Equal([0.25, 0.5, 0.75, 1], starts.All.Select(start => start.Phase).Order());
    }

    /// <summary>Records how checks are started, without running them.</summary>
    private sealed class RecordingScheduler : ICheckScheduler, IScheduledCheck
    {
        private int _ended;

        public ConcurrentQueue<CheckStart> All { get; } = [];

        public int Ended => Volatile.Read(ref _ended);

        public IScheduledCheck Start(CheckSettings check, IProbe probe, CheckStart start, Action<CheckReport> onReport)
        {
            All.Enqueue(start);
            return this;
        }

        public void OnTrafficError(TrafficErrorAction effect, string reason)
        {
        }

        public void Dispose() => Interlocked.Increment(ref _ended);
    }
}
