using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// Resolves the names that have failed validation, and ends the backoff when one gets a new address. A lookup never prevents an order,
/// because this node may see other records than the CA. Used by one task at a time.
/// </summary>
internal sealed partial class NameWatcher(AcmeContext context)
{
    // These keep the record within the size of a replicated entry.
    private const int MaxNames = 4, MaxAddresses = 64;

    // A lookup blocks a thread, for many seconds if the domain's name servers are silent.
    private const int MaxConcurrentLookups = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private long? _lastRound;

    public async Task RunAsync(List<ConfiguredCertificate> wanted, NodeConfiguration services, CancellationToken stop)
    {
        var isRoundDue = _lastRound is not { } last || context.Time.GetElapsedTime(last) >= Interval;
        if (isRoundDue)
            _lastRound = context.Time.GetTimestamp();
        var now = context.Time.GetUtcNow();
        var watched = wanted.Select(each => context.Table.RenewalOf(each.Id))
            .Where(each => each.FailedNames is not null && (isRoundDue || each.Lookups is null) && RenewalPolicy.CanRetryEarly(each, now))
            .Where(each => context.Table.Peers.SelectOrderingNode(context.Node, each) == context.Node).ToList();
        if (watched.Count == 0 || context.Table.Peers.ReasonNotToOrder(context.Time) is not null)
            return;

        await context.SynchronizeAsync(stop);
        var own = services.Vips.SelectMany(vip => vip.Addresses).Select(each => each.Address).Append(services.Node.Address).ToHashSet();
        foreach (var batch in watched.Chunk(MaxConcurrentLookups))
        {
            var changed = await Task.WhenAll(batch.Select(each => FindChangeAsync(each, own, stop)));
            context.Table.WriteUnlessChanged(changed.OfType<AcmeRenewal>(), context.Node);
        }
    }

    private async Task<AcmeRenewal?> FindChangeAsync(AcmeRenewal renewal, HashSet<IPAddress> own, CancellationToken stop)
    {
        var found = new Dictionary<string, IPAddress>();
        foreach (var name in renewal.FailedNames!.Take(MaxNames).Select(name => name.TrimStart('*', '.')))
        {
            foreach (var address in (await ResolveAsync(name, stop)).Take(MaxAddresses / MaxNames))
                found[$"{name} {address}"] = address;
        }

        var now = context.Time.GetUtcNow();
        if (renewal.Lookups is not { } seen)
            return renewal with { Lookups = new NameLookups([.. found.Keys], 0, now) };
        var added = found.Keys.Except(seen.Addresses).ToList();
        // A name that is parked at a CDN has ever new addresses, so each change to a foreign address doubles the wait for the next.
        var hasWaited = (now - seen.ChangedAt).TotalMinutes >= 2 * (Math.Pow(2, seen.Changes) - 1);
        if (added.Count == 0 || !(hasWaited || added.Exists(each => own.Contains(found[each]))))
            return null;

        LogNewAddress(context.Logger, added[0]);
        var retried = RenewalPolicy.KeepFailureLimit(renewal.RetryNow(), now);
        return retried with { Lookups = new([.. seen.Addresses.Concat(added).TakeLast(MaxAddresses)], seen.Changes + 1, now) };
    }

    private async Task<IPAddress[]> ResolveAsync(string name, CancellationToken stop)
    {
        try
        {
            return await context.Resolve(name, stop);
        }
        catch (SocketException)
        {
            return [];
        }
    }

    [LoggerMessage(LogLevel.Information, "A name has a new address ({Record}), so its certificate is ordered again.")]
    private static partial void LogNewAddress(ILogger logger, string record);
}
