using HaActors.Actors.Monitoring;
using HaActors.Net.Status;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class ReportedSharesTests
{
    [Fact]
    public void Each_omitted_problem_keeps_its_own_evidence()
    {
        FailureShare[] kinds =
        [
            new(100, 0) { Probe = "no answer within 10 s", Period = FailurePeriod.None },
            new(100, 500) { Probe = "status 500", Period = new(20_000, 0) },
            new(40, 502) { IsBrief = true, Period = new(50_000, 70_000) },
            new(30, 0),
        ];
        var shares = Enumerable.Range(0, 300).Select(i => kinds[i / 2 % kinds.Length]).ToList();
        var problem = new Problem(ProblemKind.FailedRequests, "", ProblemSeverity.Bad, "", DateTimeOffset.FromUnixTimeMilliseconds(60_500));

        var reported = ReportedProblems.ToReported([.. shares.Select((share, i) => problem with { Subject = $"{i}", Share = share })], []);

        Assert.Equal(shares, reported!.Value.SelectMany(each => each.Expand()).Select(each => each.Share));
    }
}
