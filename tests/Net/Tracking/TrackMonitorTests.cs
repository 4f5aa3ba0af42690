using System.Collections.Concurrent;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;
using HaActors.Net.Tracking;

namespace HaActors.Net.Tests.Tracking;

/// <summary>Tracks against real files, programs and processes.</summary>
public sealed class TrackMonitorTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly string _folder = Directory.CreateTempSubdirectory("hatest").FullName;
    private readonly BlockingCollection<(TrackEffect Effect, bool IsPending, string Detail)> _updates = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void File_track_updates_when_the_number_in_the_file_changes()
    {
        var path = Path.Combine(_folder, "number");
        using var board = Start(Track(new FileTarget(path)));
        Expect(new(true, 0), pending: true);
        Expect(default, detail: "no such file");
        Write(path, "1\n");
        Expect(new(true, 0), detail: "1");
        Write(path, "0");
        Expect(default, detail: "0");
    }

    [Theory]
    [InlineData("", "empty")]
    [InlineData("soon", "not a number")]
    public void File_track_has_no_value_if_the_file_contains_no_number(string text, string detail)
    {
        var path = Path.Combine(_folder, "number");
        Write(path, text);
        Assert.Equal(new TrackReading(false, null, detail), TrackProbes.ReadNumber(path));
    }

    [Fact]
    public void Track_script_receives_the_HA_TRACK_variable_and_its_exit_code_determines_the_track_state()
    {
        var flag = Path.Combine(_folder, "flag");
        using var board = Start(Track(Shell($"echo \"$HA_TRACK says so\"; test ! -e {flag}")));
        Expect(new(true, 0), pending: true);
        Expect(default, detail: "t says so");
        Write(flag, "");
        Expect(new(true, 0));
        File.Delete(flag);
        Expect(default);
    }

    [Fact]
    public void Script_that_times_out_fails()
    {
        using var board = Start(Track(Shell("sleep 60") with { Timeout = TimeSpan.FromMilliseconds(50) }, weight: -30));
        Expect(default, pending: true);
        Expect(new(false, -30));
    }

    [Fact]
    public void Script_may_run_longer_than_the_interval_within_its_timeout()
    {
        var script = Shell("sleep 0.2") with { Timeout = TimeSpan.FromSeconds(30) };
        using var board = Start(Track(script) with { Interval = TimeSpan.FromMilliseconds(10) });
        Expect(new(true, 0), pending: true);
        Expect(default);
    }

    [Fact]
    public void Track_changes_state_only_after_fall_failures_or_rise_successes()
    {
        // The file's size counts the polls, and polls 2 to 4 fail. The last script may outlive the test, so it must not create the file.
        var polls = Path.Combine(_folder, "polls");
        Write(polls, "");
        var script = Shell($"truncate -c -s +1 {polls}; n=$(stat -c %s {polls}); echo poll $n; [ $n -lt 2 ] || [ $n -gt 4 ]");

        using var board = Start(Track(script) with { Fall = 3, Rise = 3 });

        Expect(new(true, 0), pending: true);
        Assert.EndsWith("poll 1", Expect(default));
        Assert.EndsWith("poll 4", Expect(new(true, 0)));
        Assert.EndsWith("poll 7", Expect(default));
    }

    [Fact]
    public void Track_with_init_fail_starts_as_failed_and_recovers_after_rise_successes()
    {
        using var board = Start(Track(Shell("true"), weight: -30) with { InitFail = true, Rise = 2 });
        Expect(new(false, -30), pending: true);
        Expect(new(false, -30));
        Expect(default);
    }

    [Fact]
    public void Reversed_track_passes_when_its_script_fails()
    {
        using var board = Start(Track(Shell("false")) with { Reverse = true });
        Expect(new(true, 0), pending: true);
        Expect(default);
    }

    [Fact]
    public void Process_track_passes_only_if_the_number_of_processes_with_the_name_is_within_range()
    {
        foreach (var (id, name) in new[] { ("1", "init"), ("12", "nginx"), ("13", "nginx"), ("self", "nginx") })
            Write(Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, id)).FullName, "comm"), name + "\n");
        Assert.Equal(new TrackReading(true, null, "2 processes"), TrackProbes.CountProcesses(new ProcessTarget("nginx", 2, 2), _folder));
        Assert.False(TrackProbes.CountProcesses(new ProcessTarget("nginx", 3, 9), _folder).Passed);
        Assert.False(TrackProbes.CountProcesses(new ProcessTarget("nginx", 0, 1), _folder).Passed);
        Assert.Equal(new TrackReading(false, null, "0 processes"), TrackProbes.CountProcesses(new ProcessTarget("ngin", 1, 9), _folder));
    }

    [Fact]
    public void Interface_track_fails_if_the_interface_does_not_exist()
    {
        using var board = Start(Track(new InterfaceTarget("nosuch0")));
        Expect(new(true, 0), pending: true);
        Expect(new(true, 0), detail: "no such interface");
    }

    [Fact]
    public void Late_subscriber_receives_the_current_state()
    {
        using var board = Start(Track(new FileTarget(Path.Combine(_folder, "none"))));
        Expect(new(true, 0), pending: true);
        Expect(default);
        TrackState? seen = null;
        using (board.Subscribe(state => seen = state))
            Assert.True(seen is { IsGood: true, Detail: "no such file" });
    }

    [Fact]
    public void Reconfiguration_keeps_the_old_result_of_a_changed_track_until_its_first_poll_and_does_not_restart_other_tracks()
    {
        var path = Path.Combine(_folder, "number");
        var script = Track(Shell("false")) with { Name = "s" };
        using var board = TrackMonitor.Start([Track(new FileTarget(path)), script], TimeProvider.System, OnUpdate);
        Expect(default, detail: "no such file");
        Write(path, "-20");
        Expect(new(true, 0), detail: "-20");
        board.Reconfigure(
            [
                Track(new FileTarget(path), weight: 1),
                Track(Shell("false")) with { Name = "s" },
                Track(new InterfaceTarget("nosuch0")) with { Name = "i" },
            ]);
        Expect(new(true, 0), pending: true);
        Expect(new(false, -20));
        board.Reconfigure([Track(new FileTarget(path), weight: 1)]);
        List<string> left = [];
        using (board.Subscribe(state => left.Add(state.Name)))
            Assert.Equal(["t"], left);
    }

    private void OnUpdate(TrackState state) => _updates.Add((state.Effect, state.IsPending, state.Detail));

    private TrackMonitor Start(TrackSettings track) =>
        TrackMonitor.Start([track], TimeProvider.System, OnUpdate);

    /// <summary>Waits for the given effect, skipping other updates, and returns its detail.</summary>
    private string Expect(TrackEffect effect, bool pending = false, string? detail = null)
    {
        using var limit = new CancellationTokenSource(TestTimeout);
        while (true)
        {
            var next = _updates.Take(limit.Token);
            if (next.Effect == effect && next.IsPending == pending && (detail is null || next.Detail == detail))
                return next.Detail;
        }
    }

    /// <summary>Writes atomically, so that no reader sees a partial file.</summary>
    private static void Write(string path, string text)
    {
        File.WriteAllText(path + ".new", text);
        File.Move(path + ".new", path, overwrite: true);
    }

    private static ScriptTarget Shell(string script) =>
        new(new ProgramProbeSettings("/bin/sh", ["-c", script], TimeSpan.FromMilliseconds(100)), TimeSpan.FromSeconds(20));

    private static TrackSettings Track(TrackTarget target, int weight = 0) =>
        new("t", target, TimeSpan.FromMilliseconds(20), 1, 1, weight, false, false);
}
