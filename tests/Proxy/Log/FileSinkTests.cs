using System.Diagnostics;
using System.IO.Pipes;
using System.Text;
using HaActors.Net.Files;
using HaActors.Net.Native;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Tests.Log;

/// <summary>Tests the session log file while other programs move, truncate and rotate it.</summary>
public sealed class FileSinkTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hatest-log-").FullName;

    private string LogFile => Path.Combine(_folder, "sessions.log");

    private string Old => Path.Combine(_folder, "sessions.log.1");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void New_file_allows_only_owner_access_and_group_read()
    {
        using var sink = new FileSink(LogFile);
        Assert.Equal(
            UnixFileMode.None,
            File.GetUnixFileMode(LogFile) & ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead));
    }

    [Fact]
    public void Existing_log_file_is_appended_to_instead_of_overwritten()
    {
        for (var run = 0; run < 2; run++)
        {
            using var sink = new FileSink(LogFile);
            Write(sink, $"line {run}");
        }

        Assert.Equal("line 0\nline 1\n", File.ReadAllText(LogFile));
    }

    [Fact]
    public void Lines_of_two_sinks_are_not_mixed()
    {
        using (FileSink first = new(LogFile), second = new(LogFile))
        {
            for (var i = 0; i < 1000; i++)
                Assert.Equal(0, first.Write(Encoding.ASCII.GetBytes(new string('a', 333))) + second.Write("b"u8) + second.Flush());
        }

        Assert.Equal([new string('a', 333), "b"], File.ReadLines(LogFile).Distinct().Order());
    }

    [Fact]
    public void Lines_that_a_full_disk_rejects_are_counted()
    {
        using var sink = new FileSink("/dev/full");
        Assert.Equal(2, sink.Write("first"u8) + sink.Write("second"u8) + sink.Flush());
    }

    [Theory]
    [InlineData("whole\n", "whole\nnew\n")]
    [InlineData("fragm", "fragm\nnew\n")]
    public void Fragment_of_an_earlier_process_is_ended_before_the_first_line(string before, string after)
    {
        File.WriteAllText(LogFile, before);
        var file = FileDescriptor.OpenToAppend(LogFile);

        LineOutput.EndLastLine(LogFile, file);
        using (var sink = new FileSink(file))
            sink.Write("new"u8);

        Assert.Equal(after, File.ReadAllText(LogFile));
    }

    [Fact]
    public async Task Sinks_that_share_a_full_pipe_write_whole_lines()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.In);
        var writing = Task.WhenAll("ab".Select(letter => DedicatedThread.Run(() =>
        {
            using var sink = new FileSink(new SafeFileHandle(pipe.ClientSafePipeHandle.DangerousGetHandle(), ownsHandle: false));
            for (var i = 0; i < 1000; i++)
                sink.Write(Encoding.ASCII.GetBytes(new string(letter, 1000)));
        })));
        using var reader = new StreamReader(pipe);

        var lines = Enumerable.Range(0, 2000).Select(_ => reader.ReadLine()).ToList();
        await writing;

        Assert.Equal([new string('a', 1000), new string('b', 1000)], lines.Distinct().Order());
    }

    [Fact]
    public void Truncated_file_is_written_from_the_start_without_a_hole()
    {
        using var sink = new FileSink(LogFile);
        Write(sink, "a line of some length");
        File.WriteAllBytes(LogFile, []);

        Write(sink, "new");

        Assert.Equal("new\n", File.ReadAllText(LogFile));
    }

    [Fact]
    public void Reopen_closes_the_rotated_file_even_when_nothing_is_being_logged()
    {
        using var log = new SessionLog(new FileSink(LogFile));
        File.Move(LogFile, Old);

        log.Configure(new FileSink(LogFile), sample: 1);

        Poll.Until(() => !IsOpen(Old), ProxyFixture.TestTimeout, "the renamed file stays open");
        Assert.True(IsOpen(LogFile));
    }

    // Uses the real logrotate(8), in both modes.
    [Theory]
    [InlineData("copytruncate")]
    [InlineData("nocopytruncate")]
    [Trait("Tier", "Full")]
    public void Logrotate_loses_no_line(string way)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/logrotate"), "logrotate is not installed");
        var configuration = Path.Combine(_folder, "rotate.conf");
        File.WriteAllText(configuration, $"\"{LogFile}\" {{\n  rotate 9\n  nocreate\n  {way}\n}}\n");
        var sink = new FileSink(LogFile);
        for (var turn = 0; turn < 3; turn++)
        {
            Write(sink, $"line {turn}");
            Rotate(configuration);
            if (way == "copytruncate")
                continue;
            sink.Dispose();
            sink = new FileSink(LogFile);
        }

        Write(sink, "line 3");
        sink.Dispose();

        string[] files = [$"{LogFile}.3", $"{LogFile}.2", Old, LogFile];
        Assert.Equal(["line 0\n", "line 1\n", "line 2\n", "line 3\n"], files.Select(File.ReadAllText));
    }

    private static void Write(FileSink sink, string line)
    {
        Assert.Equal(0, sink.Write(Encoding.ASCII.GetBytes(line)) + sink.Flush());
    }

    private static bool IsOpen(string path) => Directory.EnumerateFiles("/proc/self/fd").Any(fd => Target(fd) == path);

    private static string? Target(string descriptor)
    {
        try
        {
            return File.ResolveLinkTarget(descriptor, returnFinalTarget: false)?.FullName;
        }
        catch (IOException)
        {
            // Another test closed it since it was listed.
            return null;
        }
    }

    private void Rotate(string configuration)
    {
        var start = new ProcessStartInfo("/usr/sbin/logrotate", ["--force", "--state", Path.Combine(_folder, "state"), configuration])
        {
            RedirectStandardError = true,
        };
        using var logrotate = Process.Start(start)!;
        var errors = logrotate.StandardError.ReadToEnd();
        logrotate.WaitForExit();
        Assert.True(logrotate.ExitCode == 0, errors);
    }
}
