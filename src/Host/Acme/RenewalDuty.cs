using HaActors.Actors.Acme;
using HaActors.Actors.Model;

namespace HaActors.Host.Acme;

/// <summary>
/// Decides when this node takes over an order that is due but that the responsible node does not make, for example because that node's
/// clock is behind. Used by one task at a time.
/// </summary>
internal sealed class RenewalDuty(string node, TimeProvider time)
{
    // Longer than an attempt normally takes, including the waits for peers, DNS programs and the CA.
    private static readonly TimeSpan StalledOrder = TimeSpan.FromMinutes(30);

    private readonly Dictionary<string, (Progress Progress, long Since)> _waiting = [];

    /// <summary>Call it regularly while the order is due and another node is responsible.</summary>
    public bool IsOverdue(AcmeRenewal renewal, AcmeCertificate? current, AcmePeers peers)
    {
        // To a node whose clock is far ahead, even a certificate that it has just obtained looks due.
        if (current?.Author == node && RenewalPolicy.IsRecent(current, time.GetUtcNow()))
            return false;

        var progress = new Progress(renewal.Replaces, renewal.Failures, renewal.IsOrdering ? renewal.Stamp : 0);
        if (!_waiting.TryGetValue(renewal.Id, out var waiting) || waiting.Progress != progress)
            _waiting[renewal.Id] = waiting = (progress, time.GetTimestamp());

        // The nodes step in one after the other, in name order.
        var responsible = peers.SelectOrderingNode(node, renewal);
        var turn = 1 + peers.Digests.Keys.Count(peer => peer != responsible && string.CompareOrdinal(peer, node) < 0);
        var delay = (RenewalPolicy.GetBackoff(current, failures: 2) * turn) + (renewal.IsOrdering ? StalledOrder : TimeSpan.Zero);
        return time.GetElapsedTime(waiting.Since) >= delay;
    }

    private readonly record struct Progress(long Certificate, int Failures, long OrderStep);
}
