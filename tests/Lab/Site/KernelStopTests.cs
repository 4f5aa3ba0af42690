using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Stops a node while it forwards connections in kernel mode.</summary>
[RunsInPairs]
public sealed class KernelStopTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Stopping_a_node_loses_no_kernel_mode_connection(bool isDrainedBefore)
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure("ha.frontends.www { mode = kernel, bind = [\"*:80\"] }");
        var (from, _) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad(site.Lab.Addresses, 8, lifetime: TimeSpan.FromSeconds(1));
        site.Await("connections are open", () => crowd.Opened >= 8);

        if (isDrainedBefore)
            Assert.Equal(0, from.Pbm("node", "drain", "-node", from.Name, "-wait", "yes").Status);
        Assert.Equal(0, from.Stop());
        var after = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > after + 80);

        Assert.Empty(crowd.Stop().Errors);
    }
}
