using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class FirstElectionTests
{
    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly Observations _seen = new VirtualNode(1).Run(10).Status.Observations;
    private readonly IncidentTable _table;
    private IncidentRecorder _recorder;

    public FirstElectionTests()
    {
        _table = new IncidentTable(_clock);
        _recorder = new IncidentRecorder("h1", _table);
    }

    private bool HasOutage => _table.Read().Any(entry => entry.Kind == IncidentKind.Outage);

    [Theory]
    [InlineData(5, false)]
    [InlineData(70, true)]
    public void First_start_is_an_outage_only_if_the_election_does_not_end(int seconds, bool isOutage)
    {
        Run(seconds, Vip("main", owner: ""));
        Run(5, Vip("main", "h1"));

        Assert.Equal(isOutage, HasOutage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Later_election_is_an_outage(bool restarts)
    {
        Run(5, Vip("main", "h1"));
        if (restarts)
            _recorder = new IncidentRecorder("h1", _table);

        Run(5, Vip("main", owner: ""));

        Assert.True(HasOutage);
    }

    [Fact]
    public void Vip_that_a_reload_adds_is_no_outage()
    {
        Run(100, Vip("main", "h1"));

        Run(5, Vip("main", "h1"), Vip("new", owner: ""));

        Assert.False(HasOutage);
    }

    private static AdminMessages.VipRow Vip(string name, string owner) => new(name, "10.1.0.100/24", owner, "", 0, "", "", "");

    private void Run(int seconds, params AdminMessages.VipRow[] vips)
    {
        var status = StatusReport.Evaluate(_seen with { Vips = [.. vips] });
        for (; seconds > 0; seconds--)
        {
            _clock.AdvanceSeconds(1);
            _recorder.Update(status, AlertView.From(status), TimeSpan.FromSeconds(30));
        }
    }
}
