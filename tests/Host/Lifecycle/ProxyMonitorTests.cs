using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Protocol;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class ProxyMonitorTests
{
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly FaultQueue _faults = new();
    private readonly List<string> _log = [];
    private readonly ProxyMonitor _monitor;
    private ResourceUsage _usage;

    public ProxyMonitorTests() => _monitor = new ProxyMonitor(
        _problems,
        () => new ProxyHealth(_usage with { InternalErrors = _faults.Total }, [.. _faults.Take().Select(ProxyFault.From)]),
        new TestLogger(_log.Add));

    [Fact]
    public void Counters_that_stay_old_are_reported_until_new_ones_arrive()
    {
        var age = 60;
        var monitor = new ProxyMonitor(_problems, () => null, new TestLogger(_log.Add)) { CountersAge = () => age };
        for (var i = 0; i < 10; i++)
        {
            Assert.Empty(_problems.Current);
            monitor.Check();
        }

        Assert.Equal(ProblemKind.CountersOld, Assert.Single(_problems.Current).Kind);
        age = 1;
        monitor.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Each_fault_is_logged_once_and_its_repetitions_are_counted_in_the_status()
    {
        foreach (var text in new[] { "a", "b", "c" })
        {
            _faults.Add(Assert.ThrowsAny<Exception>(() => Convert.ToInt32(text, 10)));
            _faults.Add(Assert.ThrowsAny<Exception>(() => Convert.ToInt32(text, 8)));
            _monitor.Check();
        }

        Assert.Equal(2, _log.Count);
        Assert.Contains("6 so far, the latest is FormatException", Assert.Single(_problems.Current).Text);
    }

    [Fact]
    public void Budget_is_a_problem_only_while_it_turns_clients_away()
    {
        _usage = new ResourceUsage { MemoryBudget = 128 << 20, MemoryUsed = 100 << 20 };
        _monitor.Check();
        Assert.Empty(_problems.Current);

        for (var i = 1; i <= 2; i++)
        {
            _usage = _usage with { Evictions = i };
            _monitor.Check();
        }

        Assert.Contains("100 of 128 MB", Assert.Single(_problems.Current).Text);
        Assert.Single(_log);
        _problems.Clear(ProblemKind.Budget, "proxy");
        _monitor.Check();
        Assert.Empty(_problems.Current);
    }
}
