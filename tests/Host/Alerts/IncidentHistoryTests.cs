using HaActors.Actors.Alerts;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.History;
using HaActors.Host.State;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Alerts;

public sealed class IncidentHistoryTests
{
    private const long Minute = 60_000;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private IncidentTable _table = null!;
    private RunRecorder _runs = null!;
    private byte[] _file = new IncidentFormat().Encode([]);
    private int _writes;

    public IncidentHistoryTests() => Start();

    private IncidentHistory History => new(new(_table.Read(), _table.Now));

    [Fact]
    public void Idle_member_writes_once_in_ten_minutes()
    {
        var other = new IncidentTable(_clock);
        other.Changed += _table.Merge;
        _writes = 0;

        Run(60, new RunRecorder("h2", other, isUpgraded: false, hasCrashed: false));

        Assert.Equal(6, _writes);
    }

    [Theory]
    [InlineData(true, "offline 1h 0m", 49.57)]
    [InlineData(false, "offline 1h 5m, crash ", 45.37)]
    public void Time_without_a_node_is_listed_and_not_up(bool stopsCleanly, string rows, double percent)
    {
        Run(35);
        if (stopsCleanly)
            _runs.End();
        _clock.Advance(TimeSpan.FromHours(1));
        Start(hasCrashed: !stopsCleanly);
        Run(24);

        Assert.Equal(rows, List("shop"));
        Assert.Equal(new AvailabilityStrip("--uooo", percent, percent), BuildStrip("shop"));
    }

    [Theory]
    [InlineData(true, false, "")]
    [InlineData(false, true, "")]
    [InlineData(false, false, "offline 1m 0s")]
    public void Restart_leaves_no_gap_if_the_old_worker_or_a_peer_has_served(bool isUpgraded, bool hasPeer, string rows)
    {
        Run(1);
        _runs.End();
        _clock.AdvanceSeconds(60);
        Start(isUpgraded);
        if (hasPeer)
            _table.Merge([new(IncidentKind.Run, "", "h2", _table.Now - (2 * Minute), "") { End = _table.Now, IsOpen = true }]);

        Assert.Equal(rows, List(""));
    }

    [Fact]
    public void Restart_counts_from_the_start_of_the_stop()
    {
        Run(1);
        _runs.Stop();
        _clock.AdvanceSeconds(10);
        _runs.Continue();
        _runs.End();
        _clock.AdvanceSeconds(50);
        Start();

        Assert.Equal("offline 1m 0s", List(""));
    }

    [Fact]
    public void Restart_between_two_polls_of_a_peer_leaves_no_gap()
    {
        var other = new IncidentTable(_clock);
        other.Changed += entries => _table.Merge(entries);
        var peer = new RunRecorder("h2", other, isUpgraded: false, hasCrashed: false);
        Run(1, peer);
        _runs.End();
        _clock.AdvanceSeconds(2);
        Start();
        other.Merge(_table.Read());

        peer.Continue();

        Assert.Equal("", List(""));
    }

    [Theory]
    [InlineData(2, "offline 1m 0s")]
    [InlineData(60, "offline 2m 0s")]
    public void Run_lasts_until_its_stop_unless_the_machine_was_suspended(int secondsSincePoll, string rows)
    {
        _clock.AdvanceSeconds(secondsSincePoll);
        _runs.End();
        _clock.AdvanceSeconds(60);
        Start();

        Assert.Equal(rows, List(""));
    }

    [Fact]
    public void Planned_stop_that_could_not_be_stored_is_no_crash()
    {
        Start(hasCrashed: false);

        Assert.Equal("", List(""));
    }

    [Fact]
    public void Peer_that_has_just_stopped_does_not_make_a_running_node_offline()
    {
        _clock.AdvanceSeconds(2);

        _table.Merge([new(IncidentKind.Run, "", "h2", _table.Now - Minute, "") { End = _table.Now - 1000 }]);

        Assert.Equal("", List(""));
    }

    [Fact]
    public void Peer_that_returns_between_two_polls_leaves_no_gap()
    {
        Run(5);
        _clock.AdvanceSeconds(2);

        _table.Merge([new(IncidentKind.Run, "", "h2", _table.Now - 1000, "") { End = _table.Now, IsOpen = true }]);

        Assert.Equal("", List(""));
    }

    [Fact]
    public void Returning_node_lists_its_absence_only_if_the_peer_does_not_report()
    {
        _table.Merge([new(IncidentKind.Run, "", "h2", _table.Now - Minute, "") { End = _table.Now, IsOpen = true }]);
        Run(1);
        _runs.End();
        _clock.AdvanceSeconds(60);
        Start();
        Assert.Equal("", List(""));

        Run(1);

        Assert.Equal("offline 1m 0s", List(""));
    }

    [Fact]
    public void Outage_that_two_nodes_record_counts_once_and_only_for_its_sites()
    {
        Run(100);
        _table.Write(Outage("h1", 30, 21), Outage("h2", 29, 20), Edit("h1", 31), Edit("h2", 31));

        Assert.Equal(("edit , outage 10m 0s", "outage 10m 0s", ""), (List("shop"), List("10.0.0.21"), List("blog")));
        Assert.Equal([new("--uudu", 90, 90), new("--uuuu", 100, 100)], new[] { BuildStrip("shop"), BuildStrip("blog") });
    }

    [Theory]
    [InlineData("10.0.0.21:25", 20, "shop unavailable: 2 servers on 10.0.0.21 failed (down)")]
    [InlineData("10.0.0.21:25", 10, "shop unavailable: down")]
    [InlineData("10.0.0.22:80", 20, "shop unavailable: down")]
    public void Servers_of_a_host_that_fail_and_return_together_are_one_row(string other, int endMinutesAgo, string cause)
    {
        _table.Write(Outage("h1", 30, 20), Outage("h1", 30, endMinutesAgo) with { Key = $"server {other}" });

        Assert.Equal([cause], new IncidentRows(History, "").List(0).Select(row => row.Cause).Distinct());
    }

    [Fact]
    public void Site_has_no_past_before_it_was_added()
    {
        Run(100);
        _table.Write(new Incident(IncidentKind.Catalog, "", "h1", 0, "") { IsOpen = true, Spans = [new("shop", _table.Now - Minute, 0)] });

        Assert.Equal("-----u", BuildStrip("shop").Bars);
    }

    [Fact]
    public void Earliest_end_wins_in_any_order()
    {
        Incident[] copies = [Outage("h1", 30, 0) with { IsOpen = true, End = 0, Version = 9 }, Outage("h1", 30, 20), Outage("h1", 30, 5)];
        var other = new IncidentTable(_clock);

        _table.Merge(copies);
        other.Merge(Enumerable.Reverse(copies));

        Assert.All([_table, other], table => Assert.Contains(copies[1], table.Read()));
    }

    [Fact]
    public void File_stays_below_2_MB_and_dropped_outages_do_not_count_as_up()
    {
        _table.Write(new Incident(IncidentKind.Run, "", "h2", _table.Now - (20_000 * Minute), "") { End = _table.Now });

        _table.Write(Enumerable.Range(1, 8000).SelectMany(i => new[] { Outage("h1", 2 * i, (2 * i) - 1), Edit("h1", i) }));

        Assert.InRange(_file.Length, 1_900_000, 2_000_000);
        Assert.InRange(new AvailabilityStrips(History, TimeSpan.FromDays(1), 30).Build("shop").Percent!.Value, 49.9, 50.1);
    }

    [Fact]
    public void Incident_is_listed_until_90_days_after_its_end()
    {
        const int Day = 24 * 60;

        _table.Write(Outage("h1", 93 * Day, 92 * Day), Outage("h1", 91 * Day, 89 * Day));

        Assert.Equal("outage 2d 0h", List(""));
    }

    [Fact]
    public void File_with_an_impossible_time_is_rejected() => Assert.Throws<InvalidDataException>(
        () => new IncidentFormat().Decode(new IncidentFormat().Encode([Edit("h1", 0) with { End = long.MaxValue }])));

    [Theory]
    [InlineData("12h", 720L)]
    [InlineData("2025-12-31", 1440L)]
    [InlineData("2025-12-31 22:00", 120L)]
    [InlineData("2025-12-31T22:00:00.000Z", 120L)]
    [InlineData("2025-12-31T22:00:00+01:00", 180L)]
    [InlineData("12", null)]
    [InlineData("last night", null)]
    public void Since_is_a_duration_or_a_time(string text, long? minutesAgo) =>
        Assert.Equal(minutesAgo, (_table.Now - IncidentCommands.ParseSince(text, _table.Now)) / Minute);

    [Fact]
    public void Outage_that_another_node_continues_is_one_row()
    {
        Run(10);
        _table.Write(Outage("h1", 8, 5), Outage("h2", 5, 4));

        Assert.Equal(240, Assert.Single(new IncidentRows(History, "shop").List(0)).Seconds);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(-2, false)]
    [InlineData(2, true)]
    [InlineData(-2, true)]
    public void Step_of_the_clock_is_no_time_offline(int hours, bool hasRunBefore)
    {
        if (hasRunBefore)
        {
            Run(200);
            _runs.End();
            Start();
        }

        Run(1);
        _clock.Start += TimeSpan.FromHours(hours);
        Run(1);

        Assert.Equal("", List(""));
    }

    [Fact]
    public void Start_with_a_slow_clock_keeps_the_real_time_offline()
    {
        Run(200);
        _runs.End();
        _clock.AdvanceSeconds(600);
        _clock.Start -= TimeSpan.FromHours(2);
        Start();
        Run(1);

        _clock.Start += TimeSpan.FromHours(2);
        Run(1);

        Assert.Equal("offline 10m 0s", List(""));
    }

    [Theory]
    [InlineData(365)]
    [InlineData(-365)]
    public void Start_with_a_wrong_clock_erases_and_invents_nothing(int days)
    {
        Run(100);
        _table.Write(Outage("h1", 30, 20));
        _runs.End();
        var wrong = new IncidentTable(new ManualClock { Start = _clock.Start.AddDays(days) });
        wrong.Merge(_table.Read());
        new RunRecorder("h1", wrong, isUpgraded: false, hasCrashed: false).Continue();
        _file = new IncidentFormat().Encode([.. wrong.Read()]);

        _clock.AdvanceSeconds(60);
        Start();

        Assert.Equal("outage 10m 0s, offline 1m 0s", List("shop"));
    }

    [Fact]
    public void Crash_is_offline_only_from_the_last_sign_of_life()
    {
        Run(8);
        var lastAlive = _table.Now;
        _clock.AdvanceSeconds(14);

        Start(hasCrashed: true, lastAlive: lastAlive);

        Assert.Equal("offline 14s, crash ", List(""));
    }

    [Theory]
    [InlineData("shop", 30, 600, "--uupu", 100)]
    [InlineData("", 30, 600, "--uupu", 100)]
    [InlineData("10.0.0.21", 30, 600, "--uupu", 100)]
    [InlineData("shop", 14, 240, "--uudu", 93.75)]
    [InlineData("blog", 30, 0, "--uudu", 90)]
    public void Outage_is_planned_until_its_silence_is_lifted(string name, int minutes, int planned, string bars, double percent)
    {
        var alerts = new AlertTable(_clock);
        alerts.Changed += entries => SilenceRecorder.Record(entries, _table, ServiceMap.Of(Samples.Settings("h1", [])));
        Run(60);
        var since = _table.Now;
        alerts.Write([Silences.CreateEntry(name, "h1", since, since + (120 * Minute))]);
        Run(minutes);
        alerts.Write([Silences.CreateEntry(name, "h1", since, until: 0)]);
        Run(40 - minutes);

        _table.Write(Outage("h1", 30, 20));

        var row = Assert.Single(new IncidentRows(History, "").List(0));
        Assert.Equal((planned, planned == 600), (row.PlannedSeconds, row.Planned));
        Assert.Equal(new AvailabilityStrip(bars, 90, percent), BuildStrip("shop"));
    }

    [Fact]
    public void Time_between_the_last_failure_and_the_next_success_is_left_out()
    {
        Run(100);
        var outage = Outage("h1", 70, 60);

        _table.Write(outage with { Spans = [outage.Spans[0] with { UnknownUntil = _table.Now - (10 * Minute) }] });

        Assert.Equal(new AvailabilityStrip("--ud-u", 80, 80), BuildStrip("shop"));
    }

    private Incident Outage(string node, int fromMinutesAgo, int toMinutesAgo)
    {
        var span = new IncidentSpan("shop", _table.Now - (fromMinutesAgo * Minute), _table.Now - (toMinutesAgo * Minute));
        return new(IncidentKind.Outage, "server 10.0.0.21:80", node, span.Start, "down") { End = span.End, Spans = [span] };
    }

    private Incident Edit(string node, int minutesAgo) =>
        Incident.At(IncidentKind.Edit, "hash", node, _table.Now - (minutesAgo * Minute), "changed", ["shop"]);

    private string List(string name) =>
        string.Join(", ", new IncidentRows(History, name).List(0).Select(row => $"{row.Kind} {row.Duration}"));

    private AvailabilityStrip BuildStrip(string name) => new AvailabilityStrips(History, TimeSpan.FromMinutes(30), 6).Build(name);

    private void Start(bool isUpgraded = false, bool hasCrashed = false, long lastAlive = 0)
    {
        _table = new IncidentTable(_clock);
        _table.Merge(new IncidentFormat().Decode(_file));
        _table.SaveDue += () =>
        {
            _file = new IncidentFormat().Encode([.. _table.Read()]);
            _writes++;
        };
        _runs = new RunRecorder("h1", _table, isUpgraded, hasCrashed, lastAlive);
        _runs.Continue();
    }

    private void Run(int minutes, RunRecorder? peer = null)
    {
        for (var i = 0; i < 20 * minutes; i++)
        {
            _clock.AdvanceSeconds(3);
            _runs.Continue();
            peer?.Continue();
        }
    }
}
