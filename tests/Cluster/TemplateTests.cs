using System.Net;
using HaActors.Net.Names;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class TemplateTests
{
    [Fact]
    public async Task Node_that_resolves_a_server_template_late_adopts_the_address_assignment_of_its_peers()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var (early, late) = (cluster["h1"].Names, cluster["h2"].Names);
        early.Templates.Merge(new TemplateAssignment("app", ["10.0.0.21", "10.0.0.22"], CreatedUnixMs: 1, Version: 1, ChangedUnixMs: 1));

        Assert.Equal(IPAddress.Parse("10.0.0.22"), (await late.FindAsync("app/1/2")).Address);
        await early.FindAsync("app/1/2");

        await Poll.UntilAsync(() => IPAddress.Parse("10.0.0.22").Equals(late.Find("app/2/2").Address), "h2 follows h1");
        Assert.Null(late.Find("app/1/2").Address);
    }
}
