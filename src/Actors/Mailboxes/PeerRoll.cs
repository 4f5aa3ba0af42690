using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;

namespace HaActors.Actors.Mailboxes;

/// <summary>A reachable member of the cluster.</summary>
/// <param name="Report">Null if it has no service with <c>balance = user</c>.</param>
/// <param name="IsUpgrading">True if it is about to leave the cluster for a moment, while its worker keeps serving.</param>
public sealed record MailPeer(string Name, MailboxReport? Report, bool IsUpgrading = false);

/// <summary>The other nodes that may have sessions of mail users: the reachable ones, and those that were a moment ago.</summary>
internal sealed class PeerRoll
{
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan UpgradeGrace = TimeSpan.FromSeconds(60);

    private readonly SortedDictionary<string, (MailPeer Peer, TimeSpan Until)> _heard = new(StringComparer.Ordinal);

    /// <summary>The reachable nodes that route by user, by name.</summary>
    public Dictionary<string, MailboxReport> Present { get; private set; } = [];

    /// <summary>The reachable nodes that do not.</summary>
    public List<string> Outsiders { get; private set; } = [];

    public void Update(IReadOnlyList<MailPeer> peers, TimeSpan now)
    {
        Present = peers.Where(peer => peer.Report is not null).ToDictionary(peer => peer.Name, peer => peer.Report!);
        Outsiders = [.. peers.Where(peer => peer.Report is null).Select(peer => peer.Name)];
        foreach (var peer in peers)
            _heard[peer.Name] = (peer, now + (peer.IsUpgrading ? UpgradeGrace : Grace));
        foreach (var (name, _) in _heard.Where(each => each.Value.Until <= now || each.Value.Peer.Report is null).ToList())
            _heard.Remove(name);
    }

    /// <summary>Returns the nodes that may still have a session which the placement does not allow.</summary>
    public IEnumerable<string> FindBehind(MailboxPlacement? placement) =>
        from each in _heard
        let report = each.Value.Peer.Report!
        where !report.IsEnforced || report.Placement != placement
        select each.Key;
}
