using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>The state of a site's monitor in the whole cluster.</summary>
/// <param name="Backend">The one that serves the URL.</param>
/// <param name="Result">The failure at a node with clients, or else this node's last result.</param>
/// <param name="IntervalSeconds">On this node. It exceeds the configured one while the limit per server address delays requests.</param>
public sealed record MonitorView(string Url, string Backend, string Result, long IntervalSeconds, ImmutableArray<MonitorFailure> Failures)
{
    /// <summary>The title of its site or route.</summary>
    public string Name { get; init; } = "";

    /// <summary>Null unless the site is down.</summary>
    public Downtime? Downtime => Failures.Where(failure => failure.HasClients).MinBy(failure => failure.Start) is { } first
        ? new(first.Start, 0) { IsMonitored = true }
        : null;

    /// <summary>When this node sent the last request that has passed, in Unix milliseconds; 0 for never.</summary>
    public long PassedAt { get; init; }

    /// <summary>On this node.</summary>
    public MonitorReading Reading { get; init; } = new(MonitorProgress.Waiting);
}

/// <summary>How far a monitor has come since its site was last changed.</summary>
public enum MonitorProgress
{
    /// <summary>It has sent no request.</summary>
    Waiting,

    /// <summary>A response is outstanding, or a failure is not confirmed yet.</summary>
    Pending,

    /// <summary>On at least one server.</summary>
    Passed,

    /// <summary>Twice in a row on all servers.</summary>
    Failed,
}

/// <summary>What a monitor's requests have shown since its site was last changed.</summary>
/// <param name="Failure">Such as "status 500". Empty if the last request has failed on no server.</param>
/// <param name="HasServerError">True if each of those failures is a 5xx, or no complete response.</param>
public sealed record MonitorReading(MonitorProgress Progress, string Failure = "", bool HasServerError = false);

/// <summary>A node on which a site's monitor has failed twice in a row on all servers, and has not passed since.</summary>
/// <param name="Detail">Such as "status 500".</param>
/// <param name="Start">Unix milliseconds.</param>
public sealed record MonitorFailure(string Site, string Node, string Detail, long Start)
{
    /// <summary>False for a standby.</summary>
    public bool HasClients { get; init; }
}
