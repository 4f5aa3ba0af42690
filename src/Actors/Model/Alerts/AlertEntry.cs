using System.Collections.Immutable;

namespace HaActors.Actors.Model.Alerts;

/// <summary>The values are part of the wire format and of the state file.</summary>
public enum AlertState
{
    /// <summary>The cause has been alerted, but not its end.</summary>
    Open,
    Closed,

    /// <summary>A notice that waits for the delay. A notice reports an event without an end, such as a failover.</summary>
    Unsent,
}

/// <summary>Why an entry was written. The values are part of the wire format and of the state file.</summary>
public enum AlertReason
{
    /// <summary>The cause has begun, become critical, or spread.</summary>
    Alert,
    Reminder,

    /// <summary>The cause lasts, but its clients are served again.</summary>
    Eased,
    Notice,
    Recovered,

    /// <summary>An operator has taken the subject out of service.</summary>
    Withdrawn,

    /// <summary>The subject is no longer configured.</summary>
    Removed,

    /// <summary>The entry is not a message, but a silence.</summary>
    Silence,
}

/// <summary>
/// The cluster's latest message about one cause, and the targets that have accepted it. Replicated; the later entry of a key wins. Release
/// 0.5 knows the properties up to <see cref="Count"/>, and drops the others.
/// </summary>
/// <param name="Node">The node that wrote the entry.</param>
/// <param name="Sites">The affected sites, services and frontends, separated by spaces. For an outage, only those that fail.</param>
public sealed record AlertEntry(string Key, AlertState State, string Node, bool IsBad, string Text, string Sites)
{
    /// <summary>How many names <see cref="Sites"/> lists.</summary>
    public const int MaxSites = 100;

    /// <summary>When it was written, in Unix milliseconds, but always later than the entry that it replaced.</summary>
    public long Stamp { get; init; }

    /// <summary>For a notice: how many events have occurred in short succession.</summary>
    public int Count { get; init; }

    /// <summary>For a notice: how many of them no message has reported.</summary>
    public int Unreported { get; init; }

    /// <summary>Counts the entries of this key. Zero for an entry from release 0.5, which delivers its own messages.</summary>
    public int Sequence { get; init; }

    public AlertReason Reason { get; init; }

    /// <summary>When the cause began, in Unix milliseconds. Zero if unknown.</summary>
    public long Since { get; init; }

    /// <summary>When the cause ended or the silence ends, in Unix milliseconds.</summary>
    public long Until { get; init; }

    /// <summary>The number of names that did not fit into <see cref="Sites"/>.</summary>
    public int OmittedSites { get; init; }

    /// <summary>What the operator should run next.</summary>
    public string? Command { get; init; }

    /// <summary>The nodes that have the cause. For a notice: all names whose silence mutes it.</summary>
    public ImmutableArray<string> Nodes { get => field.IsDefault ? [] : field; init; }

    /// <summary>True if only a successful request proves the end of the cause.</summary>
    public bool NeedsRequest { get; init; }

    /// <summary>True if a service is unavailable. Such a cause leads its message, because sites often fail for it.</summary>
    public bool FailsService { get; init; }

    /// <summary>True if every target gets the entry, whatever its level and sites.</summary>
    public bool ConcernsAll { get; init; }

    /// <summary>The targets that the entry is for, and those that await the end of its cause.</summary>
    public ImmutableArray<string> Targets { get => field.IsDefault ? [] : field; init; }

    /// <summary>Those of <see cref="Targets"/> that have had their recovery, because their sites have left the alert.</summary>
    public ImmutableArray<string> Released { get => field.IsDefault ? [] : field; init; }

    /// <summary>Those of <see cref="Targets"/> that only await the end of the previous alert with this key.</summary>
    public ImmutableArray<string> Behind { get => field.IsDefault ? [] : field; init; }

    /// <summary>The targets whose incident for this cause may be only a warning, so that an outage replaces it.</summary>
    public ImmutableArray<string> Unpaged { get => field.IsDefault ? [] : field; init; }

    /// <summary>The targets that have accepted the message.</summary>
    public ImmutableArray<string> Accepted { get => field.IsDefault ? [] : field; init; }

    /// <summary>Those of <see cref="Unpaged"/> that have accepted the message a second time.</summary>
    public ImmutableArray<string> Repeated { get => field.IsDefault ? [] : field; init; }

    /// <summary>When a target last accepted this or an earlier entry of the key, in Unix milliseconds.</summary>
    public long AcceptedAt { get; init; }

    public string[] ListSites() => Sites.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public AlertEntry WithSites(IEnumerable<string> sites)
    {
        var all = sites.Distinct().ToList();
        return this with { Sites = string.Join(' ', all.Take(MaxSites)), OmittedSites = Math.Max(0, all.Count - MaxSites) };
    }

    /// <summary>True if the message is for the target, which has not accepted it yet.</summary>
    public bool IsOwedTo(string target) =>
        Sequence > 0 && State != AlertState.Unsent && Targets.Contains(target) && !Accepted.Contains(target);
}
