using HaActors.Net.Status;

namespace HaActors.Actors.Model;

/// <summary>Whether a frontend's recent requests get a status below 400.</summary>
public enum SuccessTrend
{
    /// <summary>There are too few requests, or their results are mixed.</summary>
    Unknown,

    MostSucceed,

    /// <summary>None of the latest requests has succeeded, but they are too few for a conclusion.</summary>
    Unclear,

    NoneSucceed,
}

/// <summary>What the last requests to a backend prove, from least to most.</summary>
public enum RequestVerdict
{
    /// <summary>They failed, but the node that saw it has had no further requests, has restarted, or has lost the VIP.</summary>
    Unconfirmed,

    /// <summary>A share of them fails, which is a warning. The manual calls that failing.</summary>
    Doubtful,

    /// <summary>All of them keep failing, so the backend is down.</summary>
    Failing,
}

/// <summary>A node's report that the requests to a backend fail.</summary>
/// <param name="Backend">Empty for a frontend in mode tcp that has several backends.</param>
public sealed record RequestFailure(string Node, string Backend, RequestVerdict Verdict, DateTimeOffset Since)
{
    /// <summary>In mode tcp, the frontend whose connections reach no server; otherwise empty.</summary>
    public string Frontend { get; init; } = "";

    /// <summary>Null for the failures that a report only lists.</summary>
    public FailureShare? Share { get; init; }
}

/// <summary>The latest period in which the requests to a backend have failed on any node. Times are Unix milliseconds.</summary>
/// <param name="End">The last failure; 0 while the failures continue.</param>
/// <param name="RecoveredAt">The first success after it; 0 if there was none.</param>
public sealed record Downtime(long Start, long End, long RecoveredAt = 0)
{
    /// <summary>True if a site's monitor has measured it, which also proves that the site worked before it.</summary>
    public bool IsMonitored { get; init; }

    /// <summary>Returns the period that covers all of them.</summary>
    public static Downtime Join(IReadOnlyCollection<Downtime> all)
    {
        return new(all.Min(each => each.Start), Latest(each => each.End), Latest(each => each.RecoveredAt))
        {
            IsMonitored = all.All(each => each.IsMonitored),
        };

        long Latest(Func<Downtime, long> time) => all.Min(time) == 0 ? 0 : all.Max(time);
    }
}
