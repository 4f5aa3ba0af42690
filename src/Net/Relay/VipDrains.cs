using System.Collections.Immutable;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Relay;

/// <summary>The VIPs that have left this node while it may still have connections to them. Not thread-safe.</summary>
internal sealed partial class VipDrains(IHandoverNetwork network, ILogger logger)
{
    // Telling the programs apart takes a list of all connections, which costs more than a count.
    private static readonly TimeSpan OverdueInterval = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<string, Drain> _drains = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ordered = [];     // the VIPs whose ordered move has not happened yet
    private RelayCluster _cluster = RelayCluster.Empty;

    public ImmutableArray<VipSettings> Vips => [.. _drains.Values.Select(drain => drain.Vip)];

    public IEnumerable<VipConnections> Counts =>
        from drain in _drains.Values
        where drain.Remaining is not null
        select new VipConnections(drain.Vip.Name, drain.Remaining!.Value, Math.Min(drain.Overdue, drain.Remaining.Value));

    /// <summary>The connections that aborted drains had at their last count.</summary>
    public long Resets { get; private set; }

    public bool Contains(string vip) => _drains.ContainsKey(vip);

    public void Begin(VipSettings vip, TimeSpan now)
    {
        _drains[vip.Name] = new Drain(vip, Since: now);
        UpdateDeadlines(now);
    }

    public void Rename(string former, string name)
    {
        if (_drains.Remove(former, out var drain))
            _drains[name] = drain with { Vip = drain.Vip with { Name = name } };
    }

    /// <summary>Applies changed timeouts. A deadline that is already set stays, unless the VIP keeps no connections any more.</summary>
    public void Configure(ImmutableArray<VipSettings> vips)
    {
        foreach (var vip in vips)
        {
            if (_drains.TryGetValue(vip.Name, out var drain) && drain.Vip.DrainTimeout != vip.DrainTimeout)
                _drains[vip.Name] = drain with { Vip = drain.Vip with { DrainTimeout = vip.DrainTimeout }, Overdue = 0 };
        }

        Abort(vip => vip.DrainTimeout == TimeSpan.Zero, "drain-timeout was set to 0s");
    }

    /// <summary>Returns the drains that have outlasted their timeout and are due for <see cref="SetOverdue"/>.</summary>
    public List<VipSettings> TakeOverdue(TimeSpan now)
    {
        var due = _drains.Values.Where(drain => now >= drain.Since + drain.Vip.DrainTimeout && now >= drain.NextOverdueCount).ToList();
        foreach (var drain in due)
            _drains[drain.Vip.Name] = drain with { NextOverdueCount = now + OverdueInterval };
        return due.ConvertAll(drain => drain.Vip);
    }

    public void SetOverdue(string vip, int connections)
    {
        if (_drains.TryGetValue(vip, out var drain))
            _drains[vip] = drain with { Overdue = connections };
    }

    /// <summary>Only a new pin is an order. The return of a pinned VIP after a failover is not.</summary>
    /// <param name="owned">The VIPs that this node owns.</param>
    public void SetCluster(RelayCluster cluster, IReadOnlySet<string> owned, TimeSpan now)
    {
        _ordered.UnionWith(cluster.Pins.Except(_cluster.Pins).Select(pin => pin.Key));
        _ordered.RemoveWhere(vip => !cluster.Pins.ContainsKey(vip) || !(owned.Contains(vip) || Contains(vip)));
        _cluster = cluster;
        UpdateDeadlines(now);
    }

    /// <summary>Ends a drain and leaves its connections open.</summary>
    public void Cancel(string vip) => _drains.Remove(vip);

    /// <summary>Ends the matching drains and resets their connections, so that the clients notice immediately.</summary>
    public void Abort(Func<VipSettings, bool> matches, string reason)
    {
        foreach (var vip in Vips.Where(matches))
        {
            _drains.Remove(vip.Name, out var drain);
            LogAborted(logger, vip.Name, reason, drain!.Remaining ?? 0);
            Resets += drain.Remaining ?? 0;
            _ = network.AbortConnectionsAsync(vip);
        }
    }

    public void AbortExpired(TimeSpan now) => Abort(vip => _drains[vip.Name].Deadline <= now, "the drain timeout expired");

    /// <param name="expectsClients">True if new clients may still arrive, so that the drain continues without connections.</param>
    /// <returns>True if the drain has ended.</returns>
    public bool OnCounted(string vip, int connections, bool expectsClients)
    {
        if (!_drains.TryGetValue(vip, out var drain))
            return false;
        if (drain.Remaining is null && connections > 0)
            LogDraining(logger, vip, connections);

        // The first count may miss a connection that is just being opened.
        if (connections > 0 || drain.Remaining is null || expectsClients)
        {
            _drains[vip] = drain with { Remaining = connections };
            return false;
        }

        LogDrained(logger, vip);
        return _drains.Remove(vip);
    }

    private void UpdateDeadlines(TimeSpan now)
    {
        foreach (var (name, drain) in _drains.ToList())
        {
            if (_cluster.DrainLimit == DrainLimit.None)
                _drains[name] = drain with { Deadline = null };
            else if (_ordered.Remove(name) || _cluster.DrainLimit == DrainLimit.All)
                _drains[name] = drain with { Deadline = drain.Deadline ?? (now + drain.Vip.DrainTimeout) };
        }
    }

    /// <param name="Remaining">The connections at the last count; null before the first.</param>
    private sealed record Drain(VipSettings Vip, TimeSpan Since, TimeSpan? Deadline = null, int? Remaining = null)
    {
        public int Overdue { get; init; }

        public TimeSpan NextOverdueCount { get; init; }
    }

    [LoggerMessage(LogLevel.Information, "{Vip}: {Connections} connections stay here until they end; the address has left this node")]
    private static partial void LogDraining(ILogger logger, string vip, int connections);

    [LoggerMessage(LogLevel.Information, "{Vip}: no connections to the VIP remain on this node")]
    private static partial void LogDrained(ILogger logger, string vip);

    [LoggerMessage(LogLevel.Information, "{Vip}: {Reason} with {Connections} connections still open")]
    private static partial void LogAborted(ILogger logger, string vip, string reason, int connections);
}
