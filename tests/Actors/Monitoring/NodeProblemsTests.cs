using HaActors.Actors.Monitoring;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class NodeProblemsTests
{
    private readonly ManualClock _clock = new();
    private readonly NodeProblems _problems;

    public NodeProblemsTests() => _problems = new NodeProblems(_clock);

    [Fact]
    public void Problem_raised_twice_keeps_its_start_time_and_fires_one_change_event()
    {
        var (start, changes) = (_clock.GetUtcNow(), 0);
        _problems.Changed += () => changes++;

        _problems.Raise(ProblemKind.Disk, "/var", "first");
        _clock.Advance(TimeSpan.FromDays(1));
        _problems.Raise(ProblemKind.Disk, "/var", "second");

        Assert.Equal(new Problem(ProblemKind.Disk, "/var", ProblemSeverity.Warning, "second", start), Assert.Single(_problems.Current));
        Assert.Equal(1, changes);
    }

    [Fact]
    public void Clear_removes_only_the_named_problem()
    {
        _problems.Raise(ProblemKind.Disk, "/var", "");
        _problems.Raise(ProblemKind.Disk, "/srv", "");
        _problems.Raise(ProblemKind.Budget, "/var", "");

        _problems.Clear(ProblemKind.Disk, "/var");

        Assert.Equal(
            [(ProblemKind.Budget, "/var"), (ProblemKind.Disk, "/srv")],
            _problems.Current.Select(problem => (problem.Kind, problem.Subject)));
    }

    [Fact]
    public void Raising_a_problem_again_restarts_its_expiry_timer()
    {
        for (var i = 0; i < 2; i++)
        {
            _problems.Raise(ProblemKind.Budget, "", "", lifetime: TimeSpan.FromSeconds(10));
            _clock.Advance(TimeSpan.FromSeconds(9));
            Assert.Single(_problems.Current);
        }

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Flood_of_problems_of_one_kind_is_capped_and_does_not_hide_other_kinds()
    {
        for (var i = 0; i < NodeProblems.MaxPerKind + 100; i++)
            _problems.Raise(ProblemKind.Notify, $"s{i}", new string('x', 1000));
        _problems.Raise(ProblemKind.Disk, "", "");

        Assert.Equal(NodeProblems.MaxPerKind + 1, _problems.Current.Length);
        Assert.Equal(NodeProblems.MaxTextLength, _problems.Current.Max(problem => problem.Text.Length));
    }

    [Fact]
    public void Report_has_the_warning_with_the_nearest_deadline_despite_many_bad_problems()
    {
        for (var i = 0; i < 40; i++)
        {
            _problems.Raise(ProblemKind.Acme, $"parked{i}", "no name", ProblemSeverity.Bad);
            _problems.Raise(ProblemKind.Acme, $"shop{i}", "cannot renew", deadline: DateTimeOffset.UnixEpoch.AddDays(-i));
        }

        var reported = ReportedProblems.ToReported(_problems.Current, [])!.Value;

        Assert.Contains(reported, problem => problem.Subject == "shop39");
        Assert.Equal(11, reported.Count(problem => problem.IsBad));
    }

    [Fact]
    public void Report_has_the_worst_problems_of_a_kind_and_counts_the_others()
    {
        for (var i = 0; i < 40; i++)
            _problems.Raise(ProblemKind.Acme, $"parked{i}", "no name");
        _problems.Raise(ProblemKind.Acme, "shop", "expired", ProblemSeverity.Bad);

        var reported = ReportedProblems.ToReported(_problems.Current, [])!.Value;

        Assert.Equal(41, _problems.Current.Length);
        Assert.Equal((ReportedProblems.MaxPerKind, "shop"), (reported.Length, reported[0].Subject));
        Assert.StartsWith("26 more problems", reported[^1].Text);
    }
}
