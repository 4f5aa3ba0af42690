using System.Globalization;
using HaActors.Net.Files;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;

namespace HaActors.Net.Tracking;

/// <summary>The result of one track probe.</summary>
/// <param name="Passed">Not used for files.</param>
/// <param name="Number">The value in a file; null if no new value could be read.</param>
internal readonly record struct TrackReading(bool Passed, long? Number, string Detail);

/// <summary>
/// Probes for track targets that must be polled. A probe ends within its timeout, and throws if the system prevents it from running.
/// </summary>
internal static class TrackProbes
{
    // The maximum size of a track file. Longer content cannot be a number.
    private const int MaxFileBytes = 64;

    /// <summary>Creates the probe for a target. Interfaces are not polled; see <see cref="InterfaceMonitor"/>.</summary>
    public static Func<CancellationToken, Task<TrackReading>> Create(TrackSettings track, TimeProvider time) => track.Target switch
    {
        ScriptTarget script => CreateScriptProbe(track, script, time),
        ProcessTarget process => _ => Task.FromResult(CountProcesses(process, "/proc")),
        FileTarget file => _ => Task.FromResult(ReadNumber(file.Path)),
        _ => throw new ArgumentException($"{track.Target} cannot be polled", nameof(track)),
    };

    /// <summary>Counts the processes with a given name.</summary>
    /// <param name="proc">Where proc(5) is mounted.</param>
    public static TrackReading CountProcesses(ProcessTarget target, string proc)
    {
        var count = 0;
        foreach (var folder in Directory.EnumerateDirectories(proc))
        {
            if (char.IsAsciiDigit(Path.GetFileName(folder)[0]) && ReadProcessName(folder) == target.Process)
                count++;
        }

        return new(count >= target.Quorum && count <= target.QuorumMax, null, $"{count} {(count == 1 ? "process" : "processes")}");
    }

    /// <summary>Reads the number in a file. An empty file gives no result, because it may be in the middle of a write.</summary>
    public static TrackReading ReadNumber(string path)
    {
        try
        {
            var text = InputFile.ReadText(path, MaxFileBytes).Trim();
            return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                ? new(false, number, text)
                : new(false, null, text.Length == 0 ? "empty" : "not a number");
        }
        catch (InputFileException e) when (e.Fault == InputFault.Missing)
        {
            return new(false, 0, "no such file");
        }
        catch (InputFileException e)
        {
            return new(false, null, e.Fault == InputFault.TooLarge ? "not a number" : e.Reason);
        }
    }

    private static Func<CancellationToken, Task<TrackReading>> CreateScriptProbe(
        TrackSettings track, ScriptTarget script, TimeProvider time)
    {
        var check =
            new CheckSettings(script.Program, track.Interval, track.Interval, track.Interval, script.Timeout, track.Rise, track.Fall);
        var probe = new ProgramProbe(check with { MayExceedInter = true }, script.Program, [$"HA_TRACK={track.Name}"], time);
        return async cancel =>
        {
            var result = await probe.RunAsync(cancel).ConfigureAwait(false);
            return new(result.Ok, null, result.Detail.Length == 0 ? result.Code.ToString() : result.Detail);
        };
    }

    private static string ReadProcessName(string folder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, "comm")).TrimEnd('\n');
        }
        catch (Exception e)
            when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException || e.HResult == Errno.NoProcess)
        {
            return "";      // the process exited after the listing
        }
    }
}
