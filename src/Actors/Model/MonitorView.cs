using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>The state of a site's monitor in the whole cluster.</summary>
/// <param name="Backend">The one that serves the URL.</param>
/// <param name="Result">The failure at a node with clients, or else this node's last result.</param>
/// <param name="IntervalSeconds">On this node. It exceeds the configured one while the limit per server address delays requests.</param>
public sealed record MonitorView(string Url, string Backend, string Result, long IntervalSeconds, ImmutableArray<MonitorFailure> Failures)
{
    /// <summary>Null unless the site is down.</summary>
    public Downtime? Downtime => Failures.Where(failure => failure.HasClients).MinBy(failure => failure.Start) is { } first
        ? new(first.Start, 0) { IsMonitored = true }
        : null;
}

/// <summary>A node on which a site's monitor has failed twice in a row on all servers, and has not passed since.</summary>
/// <param name="Detail">Such as "status 500".</param>
/// <param name="Start">Unix milliseconds.</param>
public sealed record MonitorFailure(string Site, string Node, string Detail, long Start)
{
    /// <summary>False for a standby.</summary>
    public bool HasClients { get; init; }
}
