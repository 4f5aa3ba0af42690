using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;

namespace HaActors.Host.Acme;

/// <summary>Distributes the wanted certificates to one <see cref="AccountScheduler"/> per account. Used by one thread at a time.</summary>
/// <param name="onAttemptEnded">Requests the next pass.</param>
internal sealed class Renewer(AcmeContext context, Action? onAttemptEnded = null)
{
    // A new VIP needs an election before the CA can reach it.
    private static readonly TimeSpan VipDelay = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, AccountScheduler> _schedulers = [];
    private readonly NameWatcher _names = new(context);
    private Task _watching = Task.CompletedTask;
    private NodeConfiguration? _services;
    private long? _vipsChangedAt;
    private volatile bool _isRetryRequested;

    /// <summary>Makes a later pass repeat the failed orders, because their cause may have been corrected. Thread-safe.</summary>
    public void RequestRetry() => _isRetryRequested = true;

    /// <summary>Starts the work that is due. The task completes when that work has ended; the next pass need not wait for it.</summary>
    /// <param name="listed">The listed names whose turn it is. An order is abandoned if its name is no longer among them.</param>
    public Task RunAsync(NodeConfiguration services, CancellationToken stop, IEnumerable<ConfiguredCertificate>? listed = null)
    {
        if (!ReferenceEquals(services, _services))
            OnSettingsChanged(services);

        var wanted = new WantedCertificates(context).List(services);
        if (_isRetryRequested && IsReadyToRetry())
            RetryFailed(wanted);
        var byAccount = wanted.Concat(listed ?? []).ToLookup(each => each.AccountId);
        var accounts = byAccount.Select(each => each.Key).ToHashSet();
        foreach (var id in accounts.Where(id => !_schedulers.ContainsKey(id)))
            _schedulers[id] = new AccountScheduler(context, onAttemptEnded);

        var started = new List<Task>();
        foreach (var (id, scheduler) in _schedulers)
        {
            started.Add(scheduler.RunAsync([.. byAccount[id]], accounts, stop));
            if (!accounts.Contains(id))
                _schedulers.Remove(id);
        }

        if (_watching.IsCompleted)
            started.Add(_watching = _names.RunAsync(wanted, services, stop));
        return Task.WhenAll(started);
    }

    private void OnSettingsChanged(NodeConfiguration services)
    {
        var known = _services?.Vips.SelectMany(vip => vip.Addresses) ?? [];
        if (services.Vips.SelectMany(vip => vip.Addresses).Except(known).Any())
            _vipsChangedAt = context.Time.GetTimestamp();
        if (_services is not null)
        {
            RetryChanged(_services, services);
            RequestRetry();
        }

        _services = services;
    }

    // A node that has just started would otherwise overwrite the newer records of its peers, which may hold a Retry-After.
    private bool IsReadyToRetry()
    {
        if (_vipsChangedAt is { } changedAt && context.Time.GetElapsedTime(changedAt) < VipDelay)
            return false;
        var peers = context.Table.Peers;
        return peers.ReasonNotToOrder(context.Time) is null && (peers.Digests.IsEmpty || peers.AreInSyncWith(context.Table.Digest));
    }

    private void RetryFailed(List<ConfiguredCertificate> wanted)
    {
        _isRetryRequested = false;
        var advanced = wanted.Select(each => RenewalPolicy.TryAdvance(context.Table.RenewalOf(each.Id), context.Time.GetUtcNow()));
        context.Table.WriteUnlessChanged(advanced.OfType<AcmeRenewal>(), context.Node);
    }

    /// <summary>Ends the backoff of the certificates that a reload has corrected or added again.</summary>
    private void RetryChanged(NodeConfiguration previous, NodeConfiguration services)
    {
        var before = ConfiguredCertificate.ListAll(previous).ToDictionary(each => each.Id);
        context.Table.WriteUnlessChanged(
            from wanted in ConfiguredCertificate.ListAll(services)
            let renewal = context.Table.RenewalOf(wanted.Id)
            where RenewalPolicy.CanRetryEarly(renewal, context.Time.GetUtcNow())
            where before.GetValueOrDefault(wanted.Id)?.IsOrderedLike(wanted) != true
            select RenewalPolicy.KeepFailureLimit(renewal.RetryNow(), context.Time.GetUtcNow()),
            context.Node);
    }
}
