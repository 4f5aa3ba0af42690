using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Tests.Redundancy.Runtime.Addresses;

public sealed class GatewayPathTests
{
    private static readonly long Step = Ticks.PerSecond / 4;

    private GatewayPath _path = new(0);
    private long _now;

    [Fact]
    public void Confirmed_path_is_probed_rarely_and_never_announced()
    {
        var (probes, announcements) = Run(seconds: 60, answers: true, echoes: true);

        Assert.Equal(12, probes);
        Assert.Equal(0, announcements);
    }

    [Fact]
    public void Vip_is_announced_after_three_lost_probes_and_reported_if_that_does_not_help()
    {
        Assert.Equal(0, Run(seconds: 5.5, answers: false, echoes: true).Announcements);
        Assert.Equal(1, Run(seconds: 0.25, answers: false, echoes: true).Announcements);
        Assert.False(_path.IsMisdirected);

        Run(seconds: 1, answers: false, echoes: true);
        Assert.True(_path.IsMisdirected);
        Run(seconds: 0.25, answers: true, echoes: true);
        Assert.False(_path.IsMisdirected);
    }

    [Fact]
    public void Gateway_that_returns_nothing_gets_no_announcements_and_is_not_reported()
    {
        Assert.Equal(0, Run(seconds: 55, answers: false, echoes: false).Announcements);
        Assert.False(_path.IsMisdirected);
    }

    [Fact]
    public void Announcements_that_never_helped_pause_while_there_may_be_a_second_owner()
    {
        Run(seconds: 10, answers: false, echoes: true);

        Assert.Equal(0, Run(seconds: 30, answers: false, echoes: true, mayHaveRival: true).Announcements);
    }

    private (int Probes, int Announcements) Run(double seconds, bool answers, bool echoes, bool mayHaveRival = false)
    {
        var probes = 0;
        var announcements = 0;
        for (var step = 0; step < seconds * 4; step++)
        {
            _now += Step;
            if (!_path.IsDue(_now, 5 * Ticks.PerSecond))
                continue;

            probes++;
            announcements += _path.BeginRound(_now, mayHaveRival) ? 1 : 0;
            if (echoes && _path.NeedsEcho)
                _path.OnEcho();
            if (answers)
                _path.OnAnswer(isRival: false);
        }

        return (probes, announcements);
    }
}
