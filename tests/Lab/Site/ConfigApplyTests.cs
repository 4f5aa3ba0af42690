using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>The short form of <c>./ha lab apply</c>.</summary>
[Trait("Tier", "Timed")]
[Trait("Tier", "Gate")]
public sealed class ConfigApplyTests
{
    [Fact]
    public void Configuration_change_is_applied_on_all_nodes_or_on_none()
    {
        // A rollout watches each node for as long as its checks may take.
        using var site = new SiteUnderTest(ConfigApply.Nodes, ConfigApply.Addresses, slowTimers: false);
        // Other tests share the machine. A stalled node must keep its addresses and its membership.
        LabSite.AppendSharedConfig("ha.vip-defaults.advert-interval = 1s, ha.cluster.acceptable-pause = 8s");
        var reporter = TimeLimits.CreateReporter();

        ConfigApply.RunShort(reporter, site.Lab);

        Assert.True(reporter.Failures.Count == 0, string.Join('\n', reporter.Failures));
    }
}
