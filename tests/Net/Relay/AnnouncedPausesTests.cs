using HaActors.Net.Relay;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Relay;

public sealed class AnnouncedPausesTests
{
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(1);

    private static readonly RelayMember Paused =
        new("h2", [new RelayEndpoint("v1", "v1", 2, 2, "")], true, true, TimeSpan.Zero) { Vips = ["v1"], IsPaused = true };

    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly AnnouncedPauses _pauses;

    public AnnouncedPausesTests()
    {
        _pauses = new AnnouncedPauses(_problems);
        _pauses.Extend([Paused], TimeSpan.Zero);
    }

    [Fact]
    public void Peer_keeps_its_endpoints_and_vips_until_its_next_program_ends_the_pause()
    {
        RelayMember[][] stages =
        [
            [Paused with { IsReachable = false }],
            [],
            [new RelayMember("h2", null, true, false, TimeSpan.Zero)],
            [Paused with { Endpoints = [], Vips = [], ReportedAt = Later }],
        ];
        foreach (var members in stages)
            Assert.True(_pauses.Extend([.. members], Later) is [{ IsReachable: true, Endpoints: [_], Vips.Count: 1 }]);

        _pauses.Extend([Paused with { IsPaused = false, ReportedAt = Later }], Later);
        Assert.Empty(_pauses.Extend([], Later));
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Overdue_peer_is_a_problem_until_it_reports_again()
    {
        var overdue = AnnouncedPauses.MaxDuration + Later;
        Assert.Empty(_pauses.Extend([], overdue));
        _pauses.Extend([Paused], overdue);
        Assert.Equal(ProblemKind.UpgradeLost, Assert.Single(_problems.Current).Kind);

        _pauses.Extend([Paused with { IsPaused = false, ReportedAt = overdue }], overdue);
        Assert.Empty(_problems.Current);
    }
}
