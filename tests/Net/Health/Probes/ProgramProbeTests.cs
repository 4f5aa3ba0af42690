using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Native;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Health.Probes;

[Collection(Exclusive.Name)]
public sealed class ProgramProbeTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly string _folder = Directory.CreateTempSubdirectory("ha-program-").FullName;

    private string PidFile => Path.Combine(_folder, "pid");

    [Theory]
    [InlineData("exit 0", ProbeCode.PROCOK, "")]
    [InlineData("echo all well; echo more", ProbeCode.PROCOK, "all well")]
    [InlineData("exit 3", ProbeCode.PROCERR, "exit code 3")]
    [InlineData("echo disk full >&2; exit 1", ProbeCode.PROCERR, "exit code 1: disk full")]
    [InlineData("kill -9 $$", ProbeCode.PROCERR, "exit code 137")]
    [InlineData("cat; echo input ends", ProbeCode.PROCOK, "input ends")]
    public async Task Exit_code_determines_the_result_and_the_first_output_line_is_the_detail(string script, ProbeCode code, string detail)
    {
        var result = await RunAsync(script);

        Assert.Equal((code, detail), (result.Code, result.Detail));
        Assert.Equal(code == ProbeCode.PROCOK, result.Ok);
    }

    [Fact]
    public async Task Program_gets_the_server_details_in_environment_variables_and_inherits_no_other_variables()
    {
        Environment.SetEnvironmentVariable("HA_TEST_OF_THIS_PROCESS", "x");

        var result = await RunAsync("echo $HA_BACKEND $HA_SERVER $HA_ADDRESS $HA_PORT ${HA_TEST_OF_THIS_PROCESS-unset}");

        Assert.Equal("app s1 10.77.0.12 8080 unset", result.Detail);
    }

    // Libraries open descriptors that programs would inherit, for example libpcap's raw socket.
    [Fact]
    public async Task Program_inherits_its_standard_streams_and_nothing_else()
    {
        // dup(2) does not set close-on-exec.
        var leaking = Dup(0);
        try
        {
            Assert.True(leaking > 2);
            Assert.Equal(
                "2 alone", (await RunAsync($"test -e /proc/$$/fd/2 && printf '2 '; test -e /proc/$$/fd/{leaking} || echo alone")).Detail);
        }
        finally
        {
            FileDescriptor.Close(leaking);
        }
    }

    [Theory]
    [InlineData("nobody", "nobody nogroup")]
    [InlineData("nobody:games", "nobody games")]
    [InlineData("root", "root root")]
    public async Task Program_runs_as_the_configured_user(string user, string expected)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to be somebody else");
        var result = await RunAsync(new ProgramProbeSettings("/bin/sh", ["-c", "echo $(id -un) $(id -gn)"], TestTimeout) { User = user });
        Assert.Equal((ProbeCode.PROCOK, expected), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Unknown_user_account_fails_the_probe_with_the_account_name()
    {
        var result = await RunAsync(new ProgramProbeSettings("/bin/true", [], TestTimeout) { User = "no_such_account" });
        Assert.Equal((ProbeCode.PROCERR, "cannot be started: there is no account no_such_account"), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Arguments_are_passed_to_the_program_unchanged()
    {
        var result = await RunAsync(new ProgramProbeSettings("/bin/echo", ["a  b", "$HOME", "*"], TestTimeout));

        Assert.Equal("a  b $HOME *", result.Detail);
    }

    [Theory]
    [InlineData("/nonexistent/program", "cannot be started: /nonexistent/program: No such file or directory (errno 2)")]
    [InlineData("/proc/version", "cannot be started: /proc/version: Permission denied (errno 13)")]
    public async Task Program_that_cannot_be_started_fails_the_probe_with_the_reason(string command, string detail)
    {
        var result = await RunAsync(new ProgramProbeSettings(command, [], TestTimeout));

        Assert.Equal((ProbeCode.PROCERR, detail), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Hung_program_and_its_children_get_SIGINT_at_the_timeout()
    {
        var result = await RunAsync($"sleep 1000 & echo $! >{PidFile}; wait", timeoutMilliseconds: 1000);

        Assert.Equal((ProbeCode.PROCTOUT, "timed out after 1000 ms; ended by SIGINT"), (result.Code, result.Detail));
        AssertGone();
    }

    [Fact]
    public async Task Program_that_ignores_SIGINT_gets_SIGKILL_with_its_children()
    {
        var result = await RunAsync(
            $"trap '' INT; sleep 1000 & echo $! >{PidFile}; while :; do sleep 1; done",
            timeoutMilliseconds: 1000,
            killAfterMilliseconds: 200);

        Assert.Equal((ProbeCode.PROCTOUT, "timed out after 1000 ms; ended by SIGKILL"), (result.Code, result.Detail));
        AssertGone();
    }

    [Fact]
    public async Task Background_children_are_killed_when_the_program_exits()
    {
        Assert.Equal(ProbeCode.PROCOK, (await RunAsync($"trap '' INT HUP; sleep 1000 & echo $! >{PidFile}")).Code);

        AssertGone();
    }

    [Fact]
    public async Task Child_process_that_left_the_process_group_does_not_delay_the_result()
    {
        var result =
            await RunAsync($"echo done; setsid sh -c 'echo $$ >{PidFile}; exec sleep 1000' & while ! [ -s {PidFile} ]; do :; done");

        Assert.Equal((ProbeCode.PROCOK, "done"), (result.Code, result.Detail));
        Process.GetProcessById(PidInFile()).Kill();
    }

    [Fact]
    public async Task Program_that_writes_megabytes_of_output_does_not_block()
    {
        var result = await RunAsync("head -c 8000000 /dev/zero | tr '\\0' x; exit 4");

        Assert.Equal(ProbeCode.PROCERR, result.Code);
        Assert.StartsWith("exit code 4: xxx", result.Detail);
    }

    [Fact]
    public async Task Cancelled_program_is_killed()
    {
        using var cancel = new CancellationTokenSource();
        var run = RunAsync($"trap '' INT; echo $$ >{PidFile}; while :; do sleep 1; done", cancel: cancel.Token);
        Poll.Until(() => File.Exists(PidFile) && new FileInfo(PidFile).Length > 1, TestTimeout);
        await cancel.CancelAsync();

        Assert.Equal(ProbeCode.Unknown, (await run).Code);
        AssertGone();
    }

    [Fact]
    public void Timed_out_program_is_killed_when_its_check_is_disposed()
    {
        using var scheduler = new CheckScheduler();
        using var reports = new BlockingCollection<CheckReport>();
        var program =
            new ProgramProbeSettings("/bin/sh", ["-c", $"trap '' INT; echo $$ >{PidFile}; while :; do sleep 1; done"], TestTimeout * 10);
        var check = new CheckSettings(program, TestTimeout, TestTimeout, TestTimeout, TimeSpan.FromSeconds(1), 2, 3);
        var running = scheduler.Start(
            check, new ProbeFactory().Create("app", check, new ServerSettings("s1", "10.77.0.12", 8080, 100, false)), default, reports.Add);
        Assert.True(reports.TryTake(out var late, TestTimeout));
        Assert.Equal(ProbeCode.PROCTOUT, late.Last.Code);

        running.Dispose();

        AssertGone();
    }

    [Fact]
    public async Task Repeated_probes_leak_no_zombie_processes_or_file_descriptors()
    {
        await RunAsync("exit 0");
        var before = Directory.GetFiles("/proc/self/fd").Length;
        for (var i = 0; i < 50; i++)
            await Task.WhenAll(RunAsync("exit 0"), RunAsync("echo $$"));

        // The runtime may open assemblies meanwhile. A leak would be a descriptor for each of the hundred programs.
        Assert.InRange(Directory.GetFiles("/proc/self/fd").Length, 0, before + 60);
        Assert.DoesNotContain(Children(), stat => stat.Contains("(sh) Z", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static IEnumerable<string> Children() => Directory.GetDirectories("/proc")
        .Where(folder => int.TryParse(Path.GetFileName(folder), out _))
        .Select(folder =>
        {
            try
            {
                return File.ReadAllText(Path.Combine(folder, "stat"));
            }
            catch (IOException)
            {
                return "";
            }
        })
        .Where(stat => stat.Contains($") Z {Environment.ProcessId} ", StringComparison.Ordinal));

    [DllImport(FileDescriptor.Libc, EntryPoint = "dup")]
    private static extern int Dup(int descriptor);

    private int PidInFile() => int.Parse(File.ReadAllText(PidFile), CultureInfo.InvariantCulture);

    /// <summary>Asserts that the process is gone, or is a zombie that init has not reaped yet.</summary>
    private void AssertGone()
    {
        var stat = $"/proc/{PidInFile()}/stat";
        Poll.Until(IsGone, TestTimeout, "the process is still there");

        bool IsGone()
        {
            try
            {
                return File.ReadAllText(stat).Contains(") Z ", StringComparison.Ordinal);
            }
            catch (IOException)
            {
                return true;
            }
        }
    }

    private static Task<ProbeResult> RunAsync(
        string script, int timeoutMilliseconds = 20_000, int killAfterMilliseconds = 20_000, CancellationToken cancel = default) =>
        RunAsync(
            new ProgramProbeSettings("/bin/sh", ["-c", script], TimeSpan.FromMilliseconds(killAfterMilliseconds)),
            timeoutMilliseconds,
            cancel);

    private static Task<ProbeResult> RunAsync(
        ProgramProbeSettings settings, int timeoutMilliseconds = 20_000, CancellationToken cancel = default)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(settings, timeout, timeout, timeout, timeout, 2, 3);
        return new ProbeFactory().Create("app", check, new ServerSettings("s1", "10.77.0.12", 8080, 100, false)).RunAsync(cancel);
    }
}
