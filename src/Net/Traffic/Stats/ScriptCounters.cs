using System.Collections.Immutable;

namespace HaActors.Net.Traffic.Stats;

/// <summary>One script on this node. The totals include its earlier versions.</summary>
/// <param name="Version">See <see cref="Model.ScriptSettings.Version"/>.</param>
public sealed record ScriptCounters(string Script, string Version)
{
    [Counter(CounterKind.Total, "haactors_script_calls_total", "Requests, responses, connections and logins that a script has handled.")]
    public long Calls { get; init; }

    [Counter(CounterKind.Total, "haactors_script_errors_total", "Calls of a script that have failed.")]
    public long Errors { get; init; }

    [Counter(CounterKind.Total)]
    public long Nanoseconds { get; init; }

    /// <summary>Lines of <c>ha.log</c> that exceeded the rate.</summary>
    [Counter(CounterKind.Total)]
    public long DroppedLines { get; init; }

    /// <summary>Null unless this version has failed within the last minute.</summary>
    public ScriptFailure? Failure { get; init; }

    /// <summary>The lines of the last few seconds, from the oldest.</summary>
    public ImmutableArray<ScriptLogLine> Lines { get; init; } = [];
}

/// <summary>The recent errors of a script.</summary>
/// <param name="Message">That of the latest error, with file and line. It may quote a request.</param>
/// <param name="NeverSucceeds">True if one of its handlers has failed repeatedly, and has not succeeded once.</param>
public sealed record ScriptFailure(string Message, bool HasSeveralClients, bool NeverSucceeds);

/// <summary>A line of <c>ha.log</c>.</summary>
/// <param name="Timestamp">From the machine's monotonic clock, so it also orders the lines of successive workers.</param>
public sealed record ScriptLogLine(long Timestamp, string Text);
