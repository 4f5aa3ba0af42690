using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Relay;

/// <summary>A VIP that stays on a member while that member is being upgraded. Sent between nodes.</summary>
public sealed record ReservedVip(string Vip, string Node);

/// <summary>What the relay knows about the harm of a takeover: blocked paths, sessions of databases, and reserved VIPs.</summary>
public sealed partial class ConnectionRelay
{
    private readonly HashSet<string> _yielded = [];     // the VIPs that this node has lost to another node's advert
    private HashSet<string> _blockedInterfaces = [];
    private DatabaseSessions? _databases;

    /// <summary>The results of the path tests, by VIP.</summary>
    public IReadOnlyDictionary<string, RelayProof> Proofs { get; private set; } = ImmutableDictionary<string, RelayProof>.Empty;

    /// <inheritdoc cref="DatabaseSessions.Vips"/>
    public ImmutableArray<string> DatabaseVips => Databases.Vips;

    /// <summary>The VIPs that this node does not take, although their owner sends no adverts.</summary>
    public ImmutableArray<ReservedVip> Reserved { get; private set; } = [];

    private DatabaseSessions Databases => LazyInitializer.EnsureInitialized(
        ref _databases, () => new DatabaseSessions(network, time, _gate, OnDatabasesChanged, logger));

    /// <summary>Sets the ports whose connections do not stay on a previous owner. Call it before <see cref="Configure"/>.</summary>
    public void SetDatabasePorts(ImmutableDictionary<string, DatabasePorts> ports)
    {
        lock (_gate)
            Databases.Ports = ports;
    }

    private void OnDatabasesChanged()
    {
        PublishProofs();
        Changed?.Invoke();
    }

    private void WatchDatabases() => Databases.Watch(HeldVips, IsReplaced);

    // A reset needs proof of a successor. After a lost link or a restart of the switch, there may be none.
    private bool IsReplaced(string vip) =>
        !_owned.Contains(vip) && (_yielded.Contains(vip) || _cluster.Members.Any(each => each.IsReachable && each.Owned.Contains(vip)));

    private void ReportBlockedPaths()
    {
        var blocked = (from link in _links
                       from each in Observe(link)
                       where each.Report is not null && IsBlocked(link, each.Peer)
                       select (Link: link, Node: each.Name, each.IsTestable)).ToList();
        var interfaces = blocked.Select(each => each.Link.Vips[0].Interface).ToHashSet();
        foreach (var name in interfaces.Except(_blockedInterfaces))
            LogBlocked(logger, name);
        _blockedInterfaces = interfaces;

        var texts = blocked.Where(each => each.IsTestable).GroupBy(each => each.Link.Interface, each => each.Node).ToDictionary(
            nodes => nodes.Key,
            nodes => $"connections are reset when a VIP moves: {string.Join(", ", nodes.Distinct())} on {nodes.Key} returns no relayed "
                + "segments. The network probably filters source addresses. Turn that filter off for the nodes, or set "
                + "handover-interface, or set drain-timeout = 0s.");
        problems.Clear(ProblemKind.RelayPath, subject => !texts.ContainsKey(subject));
        foreach (var (subject, text) in texts)
            problems.Raise(ProblemKind.RelayPath, subject, text);
    }

    private void PublishProofs()
    {
        var members = _peers.Members.ToList();
        var databases = members.SelectMany(member => member.Databases).Concat(DatabaseVips).Where(Databases.Ports.ContainsKey).ToHashSet();
        ImmutableArray<ReservedVip> reserved =
            [.. from member in members where member.IsReachable from vip in member.Stays select new ReservedVip(vip, member.Name)];
        var proofs = (from link in _links
                      let path = _result.Error is null ? _paths.Summarize(link.Interface, Observe(link)) : RelayProof.None
                      from vip in link.Vips
                      let isReserved = reserved.Any(each => each.Vip == vip.Name)
                      let proof = path with { HasDatabase = databases.Contains(vip.Name), IsReserved = isReserved }
                      select KeyValuePair.Create(vip.Name, proof)).ToDictionary();
        if (proofs.Count == Proofs.Count && proofs.All(each => each.Value == Proofs.GetValueOrDefault(each.Key)))
            return;

        Reserved = reserved;
        Proofs = proofs;
        engine.SetRelayProofs(proofs);
        Changed?.Invoke();
    }

    [LoggerMessage(LogLevel.Warning, "A peer on {Interface} returns no relayed segments, so connections are reset when a VIP moves")]
    private static partial void LogBlocked(ILogger logger, string @interface);
}
