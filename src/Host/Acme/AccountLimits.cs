using System.Net;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;

namespace HaActors.Host.Acme;

/// <summary>
/// The limits that the certificates of an account share: the CA's published token buckets, and holds, which are its requests to wait.
/// Each is an <see cref="AcmeRenewal"/> with an id of its own and its time in <see cref="AcmeRenewal.RetryAt"/>. All nodes therefore know
/// it, also after a restart.
/// </summary>
internal sealed class AccountLimits(AcmeContext context)
{
    private const string AllOrders = "all", NewOrders = "new";

    // Repeated attempts leave a third of the account's orders to the sites that are likely to succeed.
    private const int ReservedOrders = 100;

    // Listed names leave this much of each limit to the configured ones. It also covers a domain's first names, which are not counted.
    private const int ReservedForSites = 15;

    private readonly Lock _lock = new();

    /// <summary>Returns why an order that is due cannot start, or null if it can.</summary>
    /// <param name="running">The account's attempts in progress, whose tokens are not spent yet.</param>
    public OrderWait? FindWait(ConfiguredCertificate wanted, AcmeCertificate? current, AcmeRenewal renewal, int running = 0)
    {
        var now = context.Time.GetUtcNow();
        // A response about another certificate never lets this one expire.
        if (RenewalPolicy.IsRenewal(current, now))
            return RenewalPolicy.IsUrgent(current!, now) ? null : FindHold(wanted, AllOrders, now);
        var wait = FindHold(wanted, AllOrders, now);
        if (renewal.OrderUrl is not null)
            return wait;

        foreach (var scope in wanted.Settings.Names.SelectMany(ListDomains).Prepend(NewOrders))
            wait ??= FindHold(wanted, scope, now);
        if (!wanted.Settings.HasRateLimits)
            return wait;
        var reserve = running + (wanted.Settings.IsListed ? ReservedForSites : 0);
        foreach (var domain in ListCountedDomains(wanted, current))
            wait ??= FindEmptyBucket(wanted, domain, LetsEncrypt.CertificatesPerDomain, reserve);
        reserve += RenewalPolicy.IsRepeat(renewal) ? ReservedOrders : 0;
        return wait ?? FindEmptyBucket(wanted, NewOrders, LetsEncrypt.OrdersPerAccount, reserve);
    }

    /// <summary>
    /// The registered domains that a certificate counts against. The CA exempts a set of names that it has issued before, whatever the key.
    /// </summary>
    public IReadOnlyList<string> ListCountedDomains(ConfiguredCertificate wanted, AcmeCertificate? previous) =>
        previous is null && wanted.VariantIds.All(id => context.Table.Find<AcmeCertificate>(id) is null) ? wanted.RegisteredDomains : [];

    public void CountNewOrder(ConfiguredCertificate wanted) => Spend(wanted, NewOrders, LetsEncrypt.OrdersPerAccount);

    public void CountNewCertificate(ConfiguredCertificate wanted, string domain) =>
        Spend(wanted, domain, LetsEncrypt.CertificatesPerDomain);

    /// <summary>Applies the Retry-After of a refusal to the other certificates that it concerns.</summary>
    /// <param name="failed">The record of the failure.</param>
    public void ShareRetryAfter(ConfiguredCertificate wanted, bool isRenewal, AcmeException error, AcmeRenewal failed)
    {
        if (error.RetryAfter is null || FindScope(wanted, isRenewal, error) is not { } scope)
            return;
        lock (_lock)
        {
            var hold = new AcmeRenewal(HoldId(wanted, scope), 0, []) { RetryAt = failed.RefusedUntil, FailedAt = failed.FailedAt };
            if (Find(hold.Id) is not { } known || known.RetryAt < hold.RetryAt)
                context.Store(hold with { Error = failed.Error });
        }
    }

    // ACME does not say what a limit counts, so this relies on the wording of Let's Encrypt. Null means only this certificate.
    private static string? FindScope(ConfiguredCertificate wanted, bool isRenewal, AcmeException error)
    {
        if (error.Status == HttpStatusCode.ServiceUnavailable)
            return AllOrders;
        if ((error.Status != HttpStatusCode.TooManyRequests && error.Type != "rateLimited") || Has("exact set") || Has("failed auth"))
            return null;
        var domain = wanted.Settings.Names.SelectMany(ListDomains).FirstOrDefault(each => Has($"\"{each}\""));
        if (Has("too many certificates"))
            return domain ?? wanted.RegisteredDomains[0];
        if (wanted.Settings.Names.Any(Has))
            return null;
        // Renewals are exempt from most limits, so they wait only after one of them has been refused.
        return isRenewal ? AllOrders : NewOrders;

        bool Has(string text) => error.Message.Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    private static IEnumerable<string> ListDomains(string name)
    {
        for (; name.IndexOf('.') is >= 0 and var dot; name = name[(dot + 1)..])
            yield return name;
    }

    private static string HoldId(ConfiguredCertificate wanted, string scope) => $"{AcmeTable.HoldPrefix}{wanted.AccountId}-{scope}";

    private static string BucketId(ConfiguredCertificate wanted, string scope) => $"bucket-{wanted.AccountId}-{scope}";

    private AcmeRenewal? Find(string id) =>
        context.Table.Find<AcmeRenewal>(id) is { } entry && !RenewalPolicy.IsFromTheFuture(entry, context.Time.GetUtcNow()) ? entry : null;

    private OrderWait? FindHold(ConfiguredCertificate wanted, string scope, DateTimeOffset now) =>
        Find(HoldId(wanted, scope)) is { } hold && hold.RetryAt > now
            ? new(hold.RetryAt, $"waiting, because {hold.Error}")
            : null;

    // A bucket is stored as the time at which it is full again.
    private OrderWait? FindEmptyBucket(ConfiguredCertificate wanted, string scope, IssuanceLimit limit, int reserve)
    {
        var until = Find(BucketId(wanted, scope))?.RetryAt - limit.Period + (limit.Interval * (reserve + 1));
        if (!(until > context.Time.GetUtcNow()))
            return null;
        var counted = scope == NewOrders ? $"orders in {limit.Period.TotalHours} hours" : $"certificates a week for {scope}";
        return new(until.Value, $"waiting for the CA's limit of {limit.Count} new {counted} ({LetsEncrypt.ExemptionAdvice})");
    }

    private void Spend(ConfiguredCertificate wanted, string scope, IssuanceLimit limit)
    {
        lock (_lock)
        {
            var id = BucketId(wanted, scope);
            var now = context.Time.GetUtcNow();
            var fullAt = Find(id) is { } bucket && bucket.RetryAt > now ? bucket.RetryAt : now;
            var refill = Math.Min((fullAt + limit.Interval - now).Ticks, limit.Period.Ticks);
            context.Store(new AcmeRenewal(id, 0, []) { RetryAt = now.AddTicks(refill), FailedAt = now });
        }
    }
}

/// <summary>A limit that postpones an order. The reason is written for the operator.</summary>
internal sealed record OrderWait(DateTimeOffset Until, string Reason);
