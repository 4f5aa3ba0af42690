using System.Collections.Concurrent;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// Decides which orders of one account this node runs. It keeps no queue: each pass ranks what is due in the replicated table, so reloads,
/// restarts and the work of other nodes take effect immediately. Used by one thread at a time.
/// </summary>
internal sealed partial class AccountScheduler(AcmeContext context, Action? onAttemptEnded)
{
    /// <summary>Applies separately to DNS-01, whose orders take minutes. Repeated attempts leave one slot free.</summary>
    public const int MaxConcurrentOrders = 4;

    private readonly ConcurrentDictionary<ConfiguredCertificate, CancellationTokenSource> _running = [];
    private readonly AccountLimits _limits = new(context);
    private readonly RenewalDuty _duty = new(context);
    private readonly RenewalWindows _windows = new(context);
    private Task _readingWindows = Task.CompletedTask;

    /// <summary>Makes one pass. The task completes when the work that it has started has ended.</summary>
    public Task RunAsync(List<ConfiguredCertificate> wanted, IReadOnlySet<string> accountsInUse, CancellationToken stop)
    {
        foreach (var (ordered, abandon) in _running)
        {
            if (wanted.Find(each => each.Id == ordered.Id)?.IsOrderedLike(ordered) != true)
                abandon.Cancel();
        }

        if (context.Table.Peers.ReasonNotToOrder(context.Time) is not null)
            return Task.CompletedTask;

        var started = new List<Task>();
        var pass = new Pass(wanted, accountsInUse, stop);
        var running = _running.Keys;
        _duty.BeginPass(wanted);
        foreach (var order in ListDue(wanted))
        {
            if (_limits.FindWait(order.Wanted, order.Current, order.Renewal, running.Count) is null
                && _duty.IsOnDuty(order.Renewal, order.Current) && HasSlot(order, running))
            {
                started.Add(RunAttemptAsync(order, pass));
                running = _running.Keys;
            }
        }

        if (_readingWindows.IsCompleted)
            started.Add(_readingWindows = _windows.RunAsync(wanted.FindAll(each => !each.Settings.IsListed), stop));
        return Task.WhenAll(started);
    }

    private IOrderedEnumerable<DueOrder> ListDue(List<ConfiguredCertificate> wanted)
    {
        var now = context.Time.GetUtcNow();
        var due = new List<DueOrder>();
        foreach (var each in wanted)
        {
            var current = context.Table.Find<AcmeCertificate>(each.Id);
            var renewal = context.Table.RenewalOf(each.Id);
            if (RenewalPolicy.GetDueTime(current, renewal, now) <= now)
                due.Add(new DueOrder(each, current, renewal, RenewalPolicy.IsRenewal(current, now)));
        }

        return due.OrderBy(each => !each.IsRenewal).ThenBy(each => each.Renewal.RetryAt)
            .ThenBy(each => !each.Wanted.HasWildcardName).ThenBy(each => each.Current?.NotAfter);
    }

    private bool HasSlot(DueOrder order, ICollection<ConfiguredCertificate> running)
    {
        // Orders are created one at a time, so that the account is registered once and a refusal stops all that would follow.
        if (running.Any(other => context.Table.RenewalOf(other.Id).OrderUrl is null))
            return false;
        var slots = RenewalPolicy.IsRepeat(order.Renewal) ? MaxConcurrentOrders - 1 : MaxConcurrentOrders;
        // Two orders for one name would share an authorization and a TXT record.
        return running.Count(other => other.Settings.DnsProgram.IsEmpty == order.Wanted.Settings.DnsProgram.IsEmpty) < slots
            && !running.SelectMany(ValidatedNames).Intersect(ValidatedNames(order.Wanted)).Any();

        static IEnumerable<string> ValidatedNames(ConfiguredCertificate each) => each.Settings.Names.Select(x => x.TrimStart('*', '.'));
    }

    private async Task RunAttemptAsync(DueOrder order, Pass pass)
    {
        // Not disposed, because a pass may cancel it while the attempt ends.
        var abandon = _running[order.Wanted] = new CancellationTokenSource();
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(abandon.Token, pass.Stop);
        try
        {
            // A peer may already have obtained the certificate, or have been told to wait.
            var responsible = context.Table.Peers.SelectOrderingNode(context.Node, order.Renewal);
            await context.SynchronizeAsync(pass.Stop);
            if (!cancel.IsCancellationRequested && context.Table.IsCurrent(order.Renewal)
                && responsible == context.Table.Peers.SelectOrderingNode(context.Node, order.Renewal)
                && _limits.FindWait(order.Wanted, order.Current, order.Renewal) is null)
            {
                using var authority = context.Connect(context, order.Wanted, cancel.Token);
                Record(order, await authority.OrderAsync(order.Renewal, pass.AccountsInUse, pass.Stop), pass);
            }
        }
        finally
        {
            _running.TryRemove(order.Wanted, out _);
        }

        onAttemptEnded?.Invoke();
    }

    private void Record(DueOrder order, OrderResult result, Pass pass)
    {
        // Before the certificate is stored, because its names then count as issued before.
        var domains = result.Issued is null ? [] : _limits.ListCountedDomains(order.Wanted, order.Current);
        if (result.Issued is not null)
            context.Store(result.Issued);
        else if (context.Table.IsCurrent(result.Renewal))
            RecordUnfinished(order, result);

        if (order.IsRenewal || !order.Wanted.Settings.HasRateLimits)
            return;
        if (result.HasCreatedOrder)
            _limits.CountNewOrder(order.Wanted);
        // A domain with one certificate is far from its limit, and needs no record.
        foreach (var domain in domains)
        {
            var isShared = order.Wanted.Settings.IsListed
                ? order.Wanted.IsInLargeDomain
                : pass.Wanted.Exists(other => other != order.Wanted && other.RegisteredDomains.Contains(domain));
            if (isShared)
                _limits.CountNewCertificate(order.Wanted, domain);
        }
    }

    private void RecordUnfinished(DueOrder order, OrderResult result)
    {
        if (result.Error is null)
        {
            // A finalized order is kept, because its certificate may exist.
            context.Store((result.Renewal.IsFinalized ? result.Renewal : result.Renewal.WithoutOrder()) with { IsOrdering = false });
            return;
        }

        var failed = RenewalPolicy.AfterFailure(order.Current, result.Renewal, result.Error, context.Time.GetUtcNow());
        if (order.Wanted.Settings.HasRateLimits)
            failed = RenewalPolicy.KeepFailureLimit(failed, failed.FailedAt);
        _limits.ShareRetryAfter(order.Wanted, order.IsRenewal, result.Error, failed);
        context.Store(failed);
        LogFailure(context.Logger, order.Wanted.Settings.Names[0], failed.Error, failed.RetryAt);
    }

    [LoggerMessage(LogLevel.Warning, "Cannot obtain a certificate for {Name}: {Reason}. Next attempt at {RetryAt:u}.")]
    private static partial void LogFailure(ILogger logger, string name, string? reason, DateTimeOffset retryAt);

    private sealed record DueOrder(ConfiguredCertificate Wanted, AcmeCertificate? Current, AcmeRenewal Renewal, bool IsRenewal);

    private sealed record Pass(List<ConfiguredCertificate> Wanted, IReadOnlySet<string> AccountsInUse, CancellationToken Stop);
}
