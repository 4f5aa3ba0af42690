using HaActors.Net.Common;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the errors of scripts in the status, and writes their lines to the node's log. Called once a second.</summary>
internal sealed partial class ScriptMonitor(NodeProblems problems, ILogger logger)
{
    /// <summary>From this share of its recent calls on, the errors of several clients make the status bad.</summary>
    public const int BadPercent = 10;

    private const int RecentChecks = 60;

    private readonly Dictionary<string, Queue<ScriptCounters>> _history = [];
    private readonly Dictionary<string, long> _loggedUntil = [];

    public void Check(DataPlaneCounters counters)
    {
        var scripts = counters.Scripts ?? [];
        foreach (var removed in _history.Keys.Except(scripts.Select(each => each.Script)).ToList())
        {
            _history.Remove(removed);
            _loggedUntil.Remove(removed);
            problems.Clear(ProblemKind.Script, removed);
        }

        foreach (var script in scripts)
        {
            if (!_history.TryGetValue(script.Script, out var history))
                _history[script.Script] = history = new([new ScriptCounters(script.Script, "")]);
            WriteLog(script, history.Last());
            Report(script, history.Peek());
            history.Enqueue(script with { Lines = [] });
            if (history.Count > RecentChecks)
                history.Dequeue();
        }
    }

    private void WriteLog(ScriptCounters script, ScriptCounters previous)
    {
        foreach (var line in script.Lines.Where(each => each.Timestamp > _loggedUntil.GetValueOrDefault(script.Script)))
        {
            LogLine(logger, script.Script, PrintableText.From(line.Text));
            _loggedUntil[script.Script] = line.Timestamp;
        }

        if (script.DroppedLines > previous.DroppedLines)
            LogDropped(logger, script.Script, script.DroppedLines - previous.DroppedLines);
        if (script.Failure is { Message: var error } && error != previous.Failure?.Message)
            LogError(logger, script.Script, PrintableText.From(error));
    }

    private void Report(ScriptCounters script, ScriptCounters oldest)
    {
        if (script.Failure is not { } failure)
        {
            problems.Clear(ProblemKind.Script, script.Script);
            return;
        }

        var isFrequent = 100 * (script.Errors - oldest.Errors) >= BadPercent * (script.Calls - oldest.Calls);
        var clients = failure.HasSeveralClients ? "several clients" : "one client";
        problems.Raise(
            ProblemKind.Script,
            script.Script,
            $"the script {script.Script} fails for {clients}: {PrintableText.From(failure.Message)}",
            failure.HasSeveralClients && isFrequent ? ProblemSeverity.Bad : ProblemSeverity.Warning);
    }

    [LoggerMessage(LogLevel.Information, "Script {Script}: {Text}")]
    private static partial void LogLine(ILogger logger, string script, string text);

    [LoggerMessage(LogLevel.Warning, "Script {Script} logs more than 20 lines a second, so {Count} were dropped")]
    private static partial void LogDropped(ILogger logger, string script, long count);

    [LoggerMessage(LogLevel.Warning, "Script {Script} has failed, so a client was refused: {Error}")]
    private static partial void LogError(ILogger logger, string script, string error);
}
