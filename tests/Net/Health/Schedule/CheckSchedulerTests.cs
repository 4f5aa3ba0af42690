using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;
using static HaActors.Net.Health.HealthState;

namespace HaActors.Net.Tests.Health.Schedule;

[Trait("Tier", "Full")]
public sealed class CheckSchedulerTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);
    private static readonly CheckStart Immediately = default;

    private static readonly CheckSettings Quick = new(
        new TcpProbeSettings(), Inter: Milliseconds(40), FastInter: Milliseconds(20), DownInter: Milliseconds(40),
        Timeout: Milliseconds(40), Rise: 2, Fall: 3);

    // Long enough that a busy machine does not make a probe time out. A test only runs through the first few intervals.
    private static readonly CheckSettings Slow = Quick with
    {
        Inter = TimeSpan.FromSeconds(1),
        FastInter = TimeSpan.FromSeconds(1),
        DownInter = TimeSpan.FromSeconds(1),
        Timeout = TimeSpan.FromSeconds(1),
    };

    private static readonly CheckSettings Rare =
        Quick with { Inter = TimeSpan.FromHours(1), DownInter = TimeSpan.FromHours(1), Timeout = TimeSpan.FromHours(1) };

    private readonly CheckScheduler _scheduler = new();
    private readonly BlockingCollection<CheckReport> _reports = [];

    [Fact]
    public void Tcp_check_marks_a_real_server_down_after_fall_failures_and_up_after_rise_successes()
    {
        var patient = Quick with { Timeout = TestTimeout, Inter = TestTimeout, FastInter = Milliseconds(10), DownInter = Milliseconds(10) };
        var port = TestPorts.Next();
        var server = new TcpListener(IPAddress.Loopback, port);
        server.Start();
        using var check = Start(patient with { Inter = Milliseconds(200) }, Tcp(patient, port));

        Assert.Equal((Up, ProbeCode.L4OK), Next());
        server.Stop();
        Assert.Equal((GoingDown, ProbeCode.L4CON), Next());
        Assert.Equal((Down, ProbeCode.L4CON), Next());
        server = new TcpListener(IPAddress.Loopback, port);
        server.Start();
        Assert.Equal((GoingUp, ProbeCode.L4OK), Next());
        Assert.Equal((Up, ProbeCode.L4OK), Next());
        server.Stop();
        // Failures while the server was down are not counted.
        Assert.Equal(patient.Fall + 1, NextReport().Failed);

        (HealthState, ProbeCode) Next()
        {
            var report = NextReport();
            return (report.State, report.Last.Code);
        }
    }

    [Fact]
    public void Tcp_check_of_a_server_with_a_full_accept_queue_reports_L4TOUT()
    {
        using var full = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        full.Listen(0);
        using var holder = new Socket(SocketType.Stream, ProtocolType.Tcp);
        holder.Connect(full.LocalEndPoint!);
        using var check = Start(Quick, Tcp(Quick, ((IPEndPoint)full.LocalEndPoint!).Port));

        var report = NextReport();

        Assert.Equal((Starting, ProbeCode.L4TOUT, "no connection within 40 ms"), (report.State, report.Last.Code, report.Last.Detail));
    }

    [Fact]
    public void Repeated_identical_probe_results_are_not_reported_again()
    {
        using var probes = new Probes();
        using var check = Start(Slow, probes);
        Assert.Equal(Up, NextReport().State);

        probes.WaitFor(3);

        Assert.Empty(_reports);
    }

    [Fact]
    public void Probe_that_gets_no_time_to_run_does_not_count_against_the_server()
    {
        using var scheduler = new CheckScheduler { MaxOverrun = TimeSpan.FromHours(1) };
        using var probes = new Probes { IsHeld = true };
        using var check = scheduler.Start(Quick, probes, Immediately with { Counter = new HealthCounter(Up, 0) }, _reports.Add);

        Poll.Until(() => scheduler.Probes > Quick.Fall, TestTimeout);

        Assert.Equal([(Up, ProbeCode.SOCKERR)], _reports.Select(report => (report.State, report.Last.Code)).Distinct());
    }

    [Fact]
    public void Probe_that_stays_overdue_counts_as_failed_and_probes_never_overlap()
    {
        using var scheduler = new CheckScheduler { MaxOverrun = Milliseconds(1) };
        using var probes = new Probes { IsHeld = true };
        using var check = scheduler.Start(Slow with { Fall = 1000 }, probes, Immediately, _reports.Add);

        Assert.Equal(ProbeCode.SOCKERR, NextReport().Last.Code);
        var failure = NextReport();
        Assert.Equal((Starting, ProbeCode.L7TOUT), (failure.State, failure.Last.Code));
        Assert.Equal(1, probes.Started);
        probes.IsHeld = false;
        Assert.Equal(Up, NextReport().State);
        Assert.Equal(1, probes.MaxConcurrent);
    }

    [Theory]
    [InlineData(TrafficErrorAction.FailCheck, GoingDown)]
    [InlineData(TrafficErrorAction.SuddenDeath, GoingDown)]
    [InlineData(TrafficErrorAction.MarkDown, Down)]
    public void Traffic_error_changes_the_health_state_and_makes_the_next_probe_run_sooner(TrafficErrorAction effect, HealthState state)
    {
        using var probes = new Probes();
        using var check = Start(Rare, probes);
        Assert.Equal(Up, NextReport().State);

        check.OnTrafficError(effect, "10 consecutive traffic errors");

        var report = NextReport();
        Assert.Equal((state, "10 consecutive traffic errors"), (report.State, report.Last.Detail));
        probes.WaitFor(2);
    }

    [Fact]
    public void Traffic_error_with_on_error_action_fastinter_makes_the_next_probe_run_sooner_without_a_state_change()
    {
        using var probes = new Probes();
        using var check = Start(Rare, probes);
        Assert.Equal(Up, NextReport().State);

        check.OnTrafficError(TrafficErrorAction.FastInter, "");
        probes.WaitFor(2);

        Assert.Empty(_reports);
    }

    [Theory]
    [InlineData(ObserveLayer.Layer4, ProbeCode.L4CON)]
    [InlineData(ObserveLayer.Layer7, ProbeCode.L7STS)]
    public void Traffic_error_is_reported_with_the_check_code_of_the_observed_layer(ObserveLayer layer, ProbeCode code)
    {
        using var probes = new Probes();
        using var check = Start(Rare with { Observe = layer }, probes);
        Assert.Equal(Up, NextReport().State);

        check.OnTrafficError(TrafficErrorAction.MarkDown, "10 errors");

        Assert.Equal((Down, code), (NextReport() is { } report ? (report.State, report.Last.Code) : default));
    }

    [Fact]
    public void Check_configured_for_three_probes_then_stops_probing_and_ignores_traffic_errors()
    {
        using var probes = new Probes();
        using var check = Start(Quick with { Runs = 3 }, probes);
        using var other = _scheduler.Start(Quick, new Probes { Code = ProbeCode.L7STS }, Immediately, _ => { });

        // Let the other check run well past the time of three runs and of a possible fourth.
        WaitForOtherProbes();
        var begun = probes.Started;
        while (_reports.TryTake(out _))
        {
        }
        check.OnTrafficError(TrafficErrorAction.MarkDown, "10 errors");
        WaitForOtherProbes();

        // On a busy machine a probe may overrun the start of the next one, which also counts as a run.
        Assert.InRange(begun, 1, 3);
        Assert.Equal(begun, probes.Started);
        Assert.Empty(_reports);

        void WaitForOtherProbes()
        {
            var probed = _scheduler.Probes;
            Poll.Until(() => _scheduler.Probes >= probed + 40, TestTimeout);
        }
    }

    [Theory]
    [InlineData(CheckStatus.AlwaysFail, ProbeCode.L7OK, Down, "always-fail; well")]
    [InlineData(CheckStatus.AlwaysSuccess, ProbeCode.L7STS, Up, "always-success; well")]
    public void Report_contains_both_the_forced_health_state_and_the_actual_probe_result(
        CheckStatus status, ProbeCode code, HealthState state, string detail)
    {
        using var probes = new Probes { Code = code, Detail = "well" };
        using var check = Start(Rare with { Status = status }, probes);

        var report = NextReport();
        Assert.Equal((state, code, detail), (report.State, report.Last.Code, report.Last.Detail));
    }

    [Fact]
    public void Restarted_check_continues_from_the_previous_health_state()
    {
        using var probes = new Probes { Code = ProbeCode.L7STS };
        using var check = Start(Quick, probes, Immediately with { Counter = new HealthCounter(Up, 0) });

        Assert.Equal(GoingDown, NextReport().State);
    }

    [Fact]
    public void Down_server_that_requests_draining_stays_down()
    {
        using var probes = new Probes { Code = ProbeCode.L7OKC };
        using var check = Start(Quick, probes, Immediately with { Counter = new HealthCounter(Down, 0) });

        var report = NextReport();
        Assert.Equal((Down, ProbeCode.L7STS), (report.State, report.Last.Code));
    }

    [Theory]
    [InlineData(Up)]
    [InlineData(Down)]
    [InlineData(Starting)]
    public void Local_resource_shortage_does_not_change_the_state(HealthState state)
    {
        using var probes = new Probes { Code = ProbeCode.SOCKERR };
        using var check = Start(Quick with { Runs = 3 }, probes, Immediately with { Counter = new HealthCounter(state, 0) });

        probes.WaitFor(5);

        Assert.Equal((state, ProbeCode.SOCKERR), (NextReport() is { } report ? (report.State, report.Last.Code) : default));
        Assert.Empty(_reports);
    }

    [Fact]
    public void Dispose_cancels_the_probe_and_stops_reports()
    {
        using var probes = new Probes { IsHeld = true };
        var check = Start(Rare, probes);
        probes.WaitFor(1);

        check.Dispose();

        Assert.True(probes.Cancelled.Wait(TestTimeout));
        Assert.Empty(_reports);
    }

    [Fact]
    public void Checks_that_start_together_are_spread_over_the_interval()
    {
        var begun = new ConcurrentDictionary<int, List<TimeSpan>>();
        var clock = Stopwatch.StartNew();
        IScheduledCheck[] checks = [.. Enumerable.Range(0, 10).Select(i =>
        {
            var times = begun[i] = [];
            return Start(Slow, new Probes { OnStart = () => times.Add(clock.Elapsed) }, Immediately with { Phase = (i + 1) / 10.0 });
        })];

        Poll.Until(() => begun.Values.All(times => times.Count >= 3), TestTimeout);
        // Block the scheduler for two intervals, as a paused machine would. Late checks must keep their own phase.
        using var held = new ManualResetEventSlim();
        using var holds = _scheduler.Start(Rare, new Probes(), Immediately, _ =>
        {
            held.Set();
            Thread.Sleep(2200);
        });
        Assert.True(held.Wait(TestTimeout));
        int[] before = [.. begun.Values.Select(times => times.Count)];
        Poll.Until(() => begun.Values.Zip(before).All(pair => pair.First.Count >= pair.Second + 5), TestTimeout);
        foreach (var check in checks)
            check.Dispose();

        // Each check runs once per interval, at its own phase. The range is generous because the machine is shared.
        double[] last = [.. begun.Values.Zip(before).Select(pair => pair.First[pair.Second + 3].TotalSeconds % 1)];
        Assert.InRange(last.Max() - last.Min(), 0.5, 1);
    }

    [Theory]
    [InlineData(3_600_000, 17)]
    [InlineData(10_000, 17)]
    [InlineData(2000, 64)]
    [InlineData(100, 1000)]
    public void Batching_shifts_a_probe_start_by_at_most_one_percent_of_the_interval(long interval, int turns)
    {
        long[] due = [.. Enumerable.Range(4096, 1000)];

        long[] begun = [.. due.Select(time => ScheduledCheck.AlignDueTime(time, interval))];

        Assert.Equal(turns, begun.Distinct().Count());
        Assert.All(due.Zip(begun), pair => Assert.InRange(pair.Second - pair.First, 0, interval / 100));
    }

    [Fact]
    public void Unchanged_results_are_limited_to_forty_reports_a_second()
    {
        Assert.Equal(10_000, _scheduler.UnchangedReportInterval);

        for (var i = 0; i < 2000; i++)
            Start(Rare with { StartDelay = TimeSpan.FromHours(1) }, new Probes());

        Poll.Until(
            () => _scheduler.UnchangedReportInterval == 50_000, TestTimeout,
            () => $"{_scheduler.UnchangedReportInterval} ms");
    }

    public void Dispose() => _scheduler.Dispose();

    private static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);

    private static IProbe Tcp(CheckSettings check, int port) =>
        new ProbeFactory().Create("app", check, new ServerSettings("s1", "127.0.0.1", port, 100, false));

    private IScheduledCheck Start(CheckSettings check, IProbe probe, CheckStart start = default) =>
        _scheduler.Start(check, probe, start, _reports.Add);

    private CheckReport NextReport()
    {
        Assert.True(_reports.TryTake(out var report, TestTimeout), "nothing was told");
        return report;
    }

    /// <summary>Fake probes that succeed immediately, or block while held.</summary>
    private sealed class Probes : IProbe, IDisposable
    {
        private readonly ManualResetEventSlim _free = new(initialState: true);
        private int _begun;
        private int _running;

        public ProbeCode Code { get; init; } = ProbeCode.L7OK;

        public string Detail { get; init; } = "";

        public Action OnStart { get; init; } = () => { };

        public ManualResetEventSlim Cancelled { get; } = new();

        public int Started => _begun;

        public int MaxConcurrent { get; private set; }

        public bool IsHeld
        {
            set
            {
                if (value)
                    _free.Reset();
                else
                    _free.Set();
            }
        }

        public Task<ProbeResult> RunAsync(CancellationToken cancel)
        {
            OnStart();
            MaxConcurrent = Math.Max(MaxConcurrent, Interlocked.Increment(ref _running));
            Interlocked.Increment(ref _begun);
            try
            {
                _free.Wait(cancel);
            }
            catch (OperationCanceledException)
            {
                Cancelled.Set();
            }

            Interlocked.Decrement(ref _running);
            return Task.FromResult(new ProbeResult(Code, Detail, TimeSpan.Zero));
        }

        public void WaitFor(int probes) => Poll.Until(() => _begun >= probes, TestTimeout, () => $"{_begun} probes");

        public void Dispose() => _free.Set();
    }
}
