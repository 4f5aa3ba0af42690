using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class ListingMonitorTests
{
    [Fact]
    public void Overdue_folder_is_a_warning_until_its_listing_ends()
    {
        var problems = new NodeProblems(new ManualClock());
        var monitor = new ListingMonitor(problems);

        monitor.Check(new DataPlaneCounters([], []) { OverdueListings = ["/srv/a\nb"] });

        var problem = Assert.Single(problems.Current);
        Assert.Equal((ProblemKind.Listing, ProblemSeverity.Warning), (problem.Kind, problem.Severity));
        Assert.Contains("/srv/a?b", problem.Text);
        monitor.Check(new DataPlaneCounters([], []));
        Assert.Empty(problems.Current);
    }
}
