using HaActors.Lab.Cache;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>The short form of <c>./ha lab cache</c>.</summary>
[Trait("Tier", "Timed")]
public sealed class CacheTests
{
    [Fact]
    public void Caches_combine_misses_outlast_their_servers_and_are_purged_on_all_nodes()
    {
        using var site = new SiteUnderTest(CacheScenario.Nodes, CacheScenario.Addresses);
        // Other tests share the machine. A stalled node must keep its membership.
        LabSite.AppendSharedConfig("ha.cluster.acceptable-pause = 8s");
        var reporter = TimeLimits.CreateReporter();

        CacheScenario.Run(reporter, site.Lab, outage: TimeSpan.FromSeconds(2));

        Assert.True(reporter.Failures.Count == 0, string.Join('\n', reporter.Failures));
    }
}
