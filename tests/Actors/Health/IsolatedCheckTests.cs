using Akka.Actor;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

/// <summary>Checks that fail because of this node's own network must not count against a server.</summary>
public sealed class IsolatedCheckTests : VirtualTimeTest
{
    private readonly ManualChecks _checks = new();

    [Theory]
    [InlineData(ProbeCode.L4TOUT, false, false)]
    [InlineData(ProbeCode.L4CON, false, false)]
    [InlineData(ProbeCode.L4CON, true, true)]
    [InlineData(ProbeCode.L7STS, false, true)]
    public void During_isolation_a_failure_counts_only_if_the_server_replied(ProbeCode code, bool isClosed, bool counts)
    {
        StartWithHealthyServer().Tell(new HealthMessages.IsolationChanged(true));

        _checks.Report(new CheckReport(HealthState.Down, new ProbeResult(code, "", default) { IsPortClosed = isClosed }));

        Assert.Equal(counts, IsReportedDown());
    }

    [Fact]
    public void First_success_after_ignored_failures_keeps_the_server_usable()
    {
        StartWithHealthyServer().Tell(new HealthMessages.IsolationChanged(true));

        _checks.Report(new CheckReport(HealthState.GoingUp, new ProbeResult(ProbeCode.L4OK, "", default)));

        Assert.DoesNotContain(Received<HealthMessages.ServerChecked>(), result => !result.State.IsUsable());
    }

    [Fact]
    public void After_isolation_only_new_probes_count()
    {
        var check = StartWithHealthyServer();
        var reportEarlierProbe = _checks.Report;
        var timeout = new CheckReport(HealthState.Down, new ProbeResult(ProbeCode.L4TOUT, "", default));
        check.Tell(new HealthMessages.IsolationChanged(true));
        check.Tell(new HealthMessages.IsolationChanged(false));

        reportEarlierProbe(timeout);
        Assert.False(IsReportedDown());
        Assert.Equal(new HealthCounter(HealthState.Up, 0), _checks.Counter);

        _checks.Report(timeout);
        Assert.True(IsReportedDown());
    }

    [Theory]
    [InlineData(ProbeCode.L4TOUT, HealthState.GoingUp)]
    [InlineData(ProbeCode.L7STS, HealthState.Starting)]
    public void Returning_peer_restarts_only_the_checks_of_silent_servers(ProbeCode code, HealthState startedFrom)
    {
        var check = StartWithHealthyServer();
        _checks.Report(new CheckReport(HealthState.Down, new ProbeResult(code, "", default)));

        check.Tell(HealthMessages.NetworkRestored.Instance);

        Assert.Equal(startedFrom, _checks.Counter.State);
    }

    [Fact]
    public void Returning_peer_discards_the_failures_of_a_server_that_is_going_down_only_once()
    {
        var check = StartWithHealthyServer();
        var timeout = new ProbeResult(ProbeCode.L4TOUT, "", default);

        foreach (var isSecondReturn in new[] { false, true })
        {
            var reportWaitingProbe = _checks.Report;
            reportWaitingProbe(new CheckReport(HealthState.GoingDown, timeout));
            check.Tell(HealthMessages.NetworkRestored.Instance);
            reportWaitingProbe(new CheckReport(HealthState.Down, timeout));

            Assert.Equal(isSecondReturn, IsReportedDown());
        }
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(80, false)]
    public void Lost_link_explains_failures_for_as_long_as_a_switch_port_may_block(int seconds, bool explains)
    {
        StartWithHealthyServer();
        var timeout = new CheckReport(HealthState.Down, new ProbeResult(ProbeCode.L4TOUT, "", default));
        Probes.IsLinkDown = true;
        _checks.Report(timeout);
        Probes.IsLinkDown = false;
        Clock.Advance(TimeSpan.FromSeconds(seconds));

        _checks.Report(timeout);

        Assert.Equal(explains, Received<HealthMessages.ServerChecked>()[^1].Last.IsOwnLinkDown);
    }

    private bool IsReportedDown() => Received<HealthMessages.ServerChecked>().Any(result => result.State == HealthState.Down);

    private IActorRef StartWithHealthyServer()
    {
        var services = new HealthServices(Probes, _checks, new HealthStateStore(), Clock);
        var check = Start(HealthCheckActor.Props(Samples.Backend, [new(Samples.Backend.Servers[0], default)], services));
        _checks.Report(new CheckReport(HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", default)));
        return check;
    }

    private sealed class ManualChecks : ICheckScheduler, IScheduledCheck
    {
        public Action<CheckReport> Report { get; private set; } = null!;

        public HealthCounter Counter { get; private set; }

        public IScheduledCheck Start(CheckSettings check, IProbe probe, CheckStart start, Action<CheckReport> onReport)
        {
            Report = onReport;
            Counter = start.Counter;
            return this;
        }

        public void OnTrafficError(TrafficErrorAction effect, string reason) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
