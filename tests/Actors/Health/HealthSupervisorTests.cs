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
    public void Reload_restarts_only_the_checks_that_changed()
    {
        var starts = new RecordingScheduler();
        var other = Samples.Backend with { Name = "other" };
        var settings = Samples.Settings("h1", []) with { Backends = [Samples.Backend, other] };
        var health = Start(HealthSupervisor.Props(settings, Services.Health with { Checks = starts }, Timings));
        Until(() => starts.All.Count == 4);

        var more = other with { Servers = other.Servers.Add(new ServerSettings("s3", "127.0.0.1", 8083, 100, false)) };
        Reload(Samples.Backend, more);
        Until(() => starts.All.Count == 4 + 1);
        Assert.Equal(0, starts.Ended);

        Reload(Samples.Backend with { PreferLocal = true }, more with { Check = Samples.Check with { Fall = 9 } });
        Until(() => starts.All.Count == 5 + 3);
        Assert.Equal(3, starts.Ended);

        Reload(Samples.Backend);
        Until(() => starts.Ended == 3 + 3);
        Assert.Equal(5 + 3, starts.All.Count);

        void Reload(params BackendSettings[] backends) =>
            health.Tell(new SettingsChanged(settings, settings = settings with { Backends = [.. backends] }));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Added_site_starts_with_the_result_of_the_check_that_it_shares(int position)
    {
        var site = Samples.Backend with { Http = new() { Route = new(RouteTarget.Servers) } };
        var settings = Samples.Settings("h1", []) with { Backends = [site] };
        Services.HealthStates.Set(site.Servers[0], new("app", "s1", HealthState.Up, new(ProbeCode.L4OK, "", default), default));
        var health = Start(HealthSupervisor.Props(settings, Services.Health with { Checks = new RecordingScheduler() }, Timings));
        var next = settings with { Backends = settings.Backends.Insert(position, site with { Name = "new" }) };

        health.Tell(new SettingsChanged(settings, next));

        Assert.True(Expect<HealthMessages.ServerChecked>() is { Backend: "new", Server: "s1", State: HealthState.Up });
    }

    [Fact]
    public void Late_result_for_a_former_address_is_dropped()
    {
        var health = Start(
            HealthSupervisor.Props(Samples.Settings("h1", []), Services.Health with { Checks = new RecordingScheduler() }, Timings));
        var result = new HealthMessages.ServerChecked("app", "s1", HealthState.Up, new(ProbeCode.L4OK, "", default), default);

        health.Tell(result with { Address = "127.0.0.1:1" });
        health.Tell(result with { Address = Samples.Backend.Servers[0].Address, State = HealthState.Down });

        Assert.Equal(HealthState.Down, Expect<HealthMessages.ServerChecked>().State);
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
