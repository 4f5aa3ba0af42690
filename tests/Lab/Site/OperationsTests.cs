using HaActors.Lab.Operations;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Runs <c>./ha lab operations</c>.</summary>
[Collection(LabCollection.Name)]
public sealed class OperationsTests
{
    [Fact]
    public void Status_and_alerts_agree_with_the_clients_through_an_incident_and_a_drain() => AssertPasses(OperationsScenario.RunShort);

    [Fact]
    [Trait("Tier", "Release")]
    public void Status_and_alerts_agree_with_the_clients_through_all_incidents_and_planned_work() => AssertPasses(OperationsScenario.Run);

    private static void AssertPasses(Action<ScenarioReporter, LabSite> run)
    {
        Assert.SkipWhen(OperationsServers.PhpProgram is null, "needs Debian package php-fpm");
        Assert.SkipUnless(File.Exists("/usr/bin/redis-server"), "needs Debian package redis-server");
        StoryTests.AssertScenarioPasses(run, OperationsScenario.Nodes, OperationsScenario.Addresses);
    }
}
