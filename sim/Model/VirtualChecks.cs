using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model.Checks;
using HaActors.Sim.Time;

namespace HaActors.Sim.Model;

/// <summary>Health checks of servers that never fail. A probe times out if the node cannot reach them.</summary>
internal sealed class VirtualChecks(Machine machine, EventScope process) : ICheckScheduler
{
    public IScheduledCheck Start(CheckSettings check, IProbe probe, CheckStart start, Action<CheckReport> onReport)
    {
        var scope = new EventScope(process.Simulation, process);
        var running = new RunningCheck(machine, scope, check, start.Counter, onReport);
        scope.After(start.Delay, running.Connect);
        return running;
    }

    public void Dispose()
    {
    }

    private sealed class RunningCheck(
        Machine machine, EventScope scope, CheckSettings check, HealthCounter counter, Action<CheckReport> report) : IScheduledCheck
    {
        private CheckReport? _last;

        public void Connect()
        {
            var result = new ProbeResult(ProbeCode.L4OK, "", TimeSpan.FromMilliseconds(1));
            if (!machine.Site.Lan.ReachesServers(machine))
                result = new ProbeResult(ProbeCode.L4TOUT, "", check.EffectiveTimeout);
            scope.After(result.Duration, () => Complete(result));
        }

        public void OnTrafficError(TrafficErrorAction effect, string reason) => counter = counter.AfterTrafficError(effect, check);

        public void Dispose() => scope.End();

        private void Complete(ProbeResult result)
        {
            counter = result.Ok ? counter.AfterCheck(success: true, check) : counter.AfterTimeout(check);
            var next = new CheckReport(counter.State, result);
            if (next != _last)
                report(_last = next);
            scope.After(counter.NextInterval(check) - result.Duration, Connect);
        }
    }
}
