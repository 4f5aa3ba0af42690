using HaActors.Lab.Https;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Https;

/// <summary>The short form of <c>./ha lab https</c>.</summary>
[Trait("Tier", "Timed")]
public sealed class HttpsScenarioTests
{
    [Fact]
    public void Three_nodes_share_one_certificate_and_replace_it_without_a_failed_request()
    {
        using var lab = LabFixture.CreateLab();
        using var site = LabSite.Create(Programs.Folder, HttpsScenario.Nodes, HttpsScenario.Addresses);
        var reporter = TimeLimits.CreateReporter();

        var error = Record.Exception(() => HttpsScenario.RunShort(reporter, site));

        var logs = site.Nodes.Where(node => File.Exists(node.Log)).SelectMany(node => File.ReadLines(node.Log).TakeLast(40));
        Assert.True(error is null && reporter.Failures.Count == 0, string.Join('\n', [$"{error}", .. reporter.Failures, .. logs]));
    }
}
