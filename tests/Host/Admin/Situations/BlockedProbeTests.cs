using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>A hung site occupies the only probe of the server that it shares with a quiet one.</summary>
public sealed class BlockedProbeTests
{
    [Theory]
    [InlineData("/", 20, false, true)]
    [InlineData("/", 20, true, false)]
    [InlineData("/", 8, false, false)]
    [InlineData("/", 40, false, false)]
    [InlineData("/search", 20, false, false)]
    public Task Lasting_failure_of_the_home_page_stands_in_for_the_probe(string path, int gap, bool recovers, bool isDown) => Task.Run(() =>
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var application = new VirtualApplication(clock) { Respond = _ => VirtualApplication.Hangs };
        var node = new StatusPipeline(["hung.test", "quiet.test"], 1, application, clock);
        var server = new HealthMessages.BackendServer("10_0_0_21_80", VirtualNode.First, 100, HealthState.Up, default, default);
        var hung = new BackendCounters("hung.test", 0) { Exchanges = new VisitCounter(clock).Read(1) };
        var visits = new VisitCounter(clock);
        visits.Count("/", 200, 0);

        for (var second = 0; second < 95; second++, clock.AdvanceSeconds(1))
        {
            if (second == 1 || (recovers && second == 85))
                visits.Count(path, 200, 0);
            if (second == 40 || second == 40 + gap || second == 40 + (2 * gap))
                visits.Count(path, 500, 0);
            node.Add(new([], [hung, new BackendCounters("quiet.test", 0) { Exchanges = visits.Read(0) }]), [server]);
        }

        Assert.Equal(isDown, node.Status.Findings.SelectMany(finding => finding.Unavailable).Contains("quiet.test"));
        Assert.Equal(1, application.ProbeCount);
    });
}
