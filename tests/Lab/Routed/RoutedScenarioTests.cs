using HaActors.Lab.Routed;

namespace HaActors.Lab.Tests.Routed;

/// <summary>Runs the short forms of <c>./ha lab hoster</c> and <c>./ha lab bgp</c>.</summary>
[Trait("Tier", "Timed")]
public sealed class RoutedScenarioTests
{
    [Fact]
    public void Cloud_provider_route_is_updated_when_the_vip_owner_changes() => AssertPasses(RoutedCommand.Hoster);

    [Fact]
    public void Bgp_route_is_updated_when_the_vip_owner_changes()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/bird"), "needs bird: Debian package bird2");
        AssertPasses(RoutedCommand.Bgp);
    }

    private static void AssertPasses(RoutedCommand command)
    {
        using var lab = LabFixture.CreateLab();
        using var site = new RoutedSite(Programs.Folder, nodes: 2);
        var failures = command.RunScenario(TimeLimits.CreateReporter(), site, isShort: true);
        Assert.True(failures.Length == 0, failures);
    }
}
