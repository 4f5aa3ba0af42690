using System.Text.Json.Serialization;

namespace HaActors.Net.Status;

/// <summary>How much a problem matters.</summary>
public enum ProblemSeverity
{
    /// <summary>Clients are served, but an operator has to act.</summary>
    Warning,

    /// <summary>Some clients are not served.</summary>
    Bad,
}

/// <summary>A condition on this node that needs an operator.</summary>
/// <param name="Subject">Distinguishes problems of one kind, for example a path or a frontend's name. May be empty.</param>
/// <param name="Text">What happened, the values, and what to do. The status output prefixes it with the node's name.</param>
/// <param name="Since">When the problem was first raised.</param>
public sealed record Problem(ProblemKind Kind, string Subject, ProblemSeverity Severity, string Text, DateTimeOffset Since)
{
    /// <summary>When a warning will turn into an outage, such as the expiry of a certificate; null if that is unknown.</summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>Set if the problem is that requests fail.</summary>
    public FailureShare? Share { get; init; }
}

/// <summary>How the recent requests to a backend have failed.</summary>
/// <param name="Status">The HTTP status of the last failure; 0 if there was none.</param>
public sealed record FailureShare(int Percent, int Status)
{
    /// <summary>How the probe of the servers has failed, such as "status 500". Null unless the probe confirms the failures.</summary>
    public string? Probe { get; init; }

    /// <summary>The method and path that have failed most often, without a query. Null if none stands out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Path { get; init; }

    /// <summary>True while neither a probe nor their duration confirms the failures. Their end then needs no proof.</summary>
    public bool IsBrief { get; init; }

    /// <summary>True if the servers respond, but only after the clients have left.</summary>
    public bool IsSlow { get; init; }

    /// <summary>For how long clients had been failing when the problem was raised.</summary>
    public int LeadSeconds { get; init; }

    /// <summary>Null in mode tcp.</summary>
    public FailurePeriod? Period { get; init; }
}

/// <summary>When visitors have failed, in Unix milliseconds.</summary>
/// <param name="End">The last failure; 0 while the failures continue.</param>
public sealed record FailurePeriod(long Start, long End)
{
    /// <summary>Visitors wait, but none has failed.</summary>
    public static readonly FailurePeriod None = new(0, 0);
}
