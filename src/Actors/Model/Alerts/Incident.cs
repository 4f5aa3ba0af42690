using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace HaActors.Actors.Model.Alerts;

/// <summary>The values are part of the wire format and of the state file. Listings show the names in lower case.</summary>
public enum IncidentKind
{
    /// <summary>Clients failed.</summary>
    Outage,
    Warning,
    Failover,
    Edit,
    Crash,

    /// <summary>No node was running. It is derived from the runs, and not stored.</summary>
    Offline,

    /// <summary>A period in which a node was running and had its network. Not listed.</summary>
    Run,

    /// <summary>Since when a node has known each site, service and frontend. Not listed.</summary>
    Catalog,

    /// <summary>Outages up to its end have been dropped for lack of space. Not listed.</summary>
    Horizon,

    /// <summary>An operator had silenced the name in its key. Not listed.</summary>
    Silence,
}

/// <summary>The sites, services and frontends that an incident has affected for the same time.</summary>
/// <param name="Names">Separated by spaces.</param>
/// <param name="End">0 while they are affected.</param>
public sealed record IncidentSpan(string Names, long Start, long End)
{
    /// <summary>True if requests have failed, and none has succeeded since. The time after <see cref="End"/> is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsSuccess { get; init; }

    /// <summary>The first success, if it came well after <see cref="End"/>; otherwise 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long UnknownUntil { get; init; }

    /// <summary>Null unless it has failed in another way than the incident's cause says.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    /// <inheritdoc cref="Incident.Returns"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Returns { get; init; }
}

/// <summary>An entry of the cluster's history. Replicated and stored. Times are Unix milliseconds.</summary>
/// <param name="Key">The key of its finding. Entries of one kind and key that overlap describe the same incident.</param>
/// <param name="Node">The node that began it.</param>
public sealed record Incident(IncidentKind Kind, string Key, string Node, long Start, string Cause)
{
    // An entry must fit into a cluster message.
    private const int MaxSpanBytes = 40_000, BytesPerSpan = 60, BytesPerLongSpan = 100;

    /// <summary>The layout of an outage's or warning's cause. Null if a release before 0.9 has written or relayed it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CauseLayout? Layout { get; init; }

    /// <summary>The cause with what viewers may not see, such as a request's path or an issuer. Null if there is no such part.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OperatorCause { get; init; }

    public bool IsOpen { get; init; }

    /// <summary>For an open run, when the node was last known to run. 0 for another open entry.</summary>
    public long End { get; init; }

    /// <summary>Rises with each change.</summary>
    public long Version { get; init; }

    /// <summary>How often it was opened again, because its cause kept returning.</summary>
    public int Returns { get; init; }

    public ImmutableArray<IncidentSpan> Spans { get => field.IsDefault ? [] : field; init; }

    /// <summary>True if <see cref="Spans"/> lacks names.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The nodes that it concerns.</summary>
    public ImmutableArray<string> Nodes { get => field.IsDefault ? [] : field; init; }

    /// <inheritdoc cref="AlertEntry.NeedsRequest"/>
    public bool NeedsRequest { get; init; }

    /// <summary>The backends whose probe has failed, so that a restarted node can continue to probe them.</summary>
    public ImmutableArray<string> Probed { get => field.IsDefault ? [] : field; init; }

    /// <summary>Creates an entry without a duration.</summary>
    public static Incident At(IncidentKind kind, string key, string node, long time, string text, IEnumerable<string> affected) =>
        new Incident(kind, key, node, time, text) { End = time, Nodes = [node] }
            .WithSpans(affected.Distinct().Select(name => new IncidentSpan(name, time, time)));

    /// <summary>Returns the entry with the cause for an audience. It is for display, and must not be stored.</summary>
    public Incident For(Audience audience)
    {
        var minAudience = Kind == IncidentKind.Edit ? Audience.Token : Audience.Operator;
        return OperatorCause is null || audience < minAudience ? this : this with { Cause = OperatorCause };
    }

    /// <summary>False for a damaged entry from a file or a peer.</summary>
    public bool IsValid()
    {
        return IsTime(Start) && IsTime(End) && Spans.All(span => span is not null && IsTime(span.Start) && IsTime(span.End))
            && Nodes.Concat(Probed).All(name => name is not null);

        static bool IsTime(long time) => time >= 0 && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
    }

    public bool AwaitsSuccess() => Spans.Any(span => span.AwaitsSuccess);

    /// <summary>Returns one span for each name.</summary>
    public IEnumerable<IncidentSpan> SplitSpans() =>
        Spans.SelectMany(span => span.Names.Split(' '), (span, name) => span with { Names = name });

    public IEnumerable<string> ListAffected() => Spans.SelectMany(span => span.Names.Split(' ')).Distinct();

    /// <summary>Reverses <see cref="SplitSpans"/>.</summary>
    public Incident WithSpans(IEnumerable<IncidentSpan> single)
    {
        List<IncidentSpan> spans = [];
        var room = MaxSpanBytes;
        foreach (var same in single.GroupBy(span => span with { Names = "" }, span => span.Names))
        {
            room -= same.Key is { AwaitsSuccess: false, UnknownUntil: 0, Returns: 0 } ? BytesPerSpan : BytesPerLongSpan;
            room -= 2 * (same.Key.Cause?.Length ?? 0);
            if (same.TakeWhile(name => (room -= name.Length + 1) > 0).ToList() is [_, ..] names)
                spans.Add(same.Key with { Names = string.Join(' ', names) });
        }

        return this with { Spans = [.. spans], IsTruncated = IsTruncated || room <= 0 };
    }
}
