using HaActors.Actors.Model;
using HaActors.Net.Model;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>Contacts the CA for the certificates that are due, if this node is responsible for them or they are overdue.</summary>
internal sealed partial class Renewer(AcmeContext context)
{
    // The interval between requests for the CA's suggested renewal window (RFC 9773 section 4.3).
    private static readonly TimeSpan SuggestionInterval = TimeSpan.FromHours(6);

    private readonly RenewalDuty _duty = new(context.Node, context.Time);

    /// <summary>Makes one pass over the certificates.</summary>
    public async Task RunAsync(ServiceSettings services, CancellationToken cancel)
    {
        // Failing certificates come last, because their validation may take minutes.
        foreach (var settings in context.ListWanted(services).OrderBy(each => context.Table.RenewalOf(each.Id).Failures))
        {
            if (FindWork(settings.Id) is null)
                continue;
            // Synchronize the ACME table first, because a peer may already have obtained the certificate.
            await context.SynchronizeAsync(cancel);
            if (FindWork(settings.Id) is not var (renewal, current, isDue))
                continue;

            using var client = new AcmeClient(settings, context.CreateHandler(settings), context.Time, cancel);
            var types = settings.ChallengeTypes(services.Frontends);
            if (isDue)
                await new OrderAttempt(context, settings, renewal, client, cancel).RunAsync(types);
            else
                await UpdateRenewalWindowAsync(client, current!, renewal);
        }
    }

    private (AcmeRenewal Renewal, AcmeCertificate? Current, bool IsDue)? FindWork(string id)
    {
        var (renewal, current, peers) = (context.Table.RenewalOf(id), context.Table.Find<AcmeCertificate>(id), context.Table.Peers);
        if (peers.ReasonNotToOrder(context.Time) is not null)
            return null;
        var now = context.Time.GetUtcNow();
        var isDue = RenewalPolicy.GetDueTime(current, renewal, now) <= now;
        if (peers.SelectOrderingNode(context.Node, renewal) != context.Node && !(isDue && _duty.IsOverdue(renewal, current, peers)))
            return null;
        return isDue || (current is not null && renewal.Failures == 0 && renewal.NextSuggestionAt <= now)
            ? (renewal, current, isDue)
            : null;
    }

    private async Task UpdateRenewalWindowAsync(AcmeClient client, AcmeCertificate current, AcmeRenewal renewal)
    {
        TimeSpan? wait;
        try
        {
            var response = await client.GetRenewalInfoAsync(current);
            wait = response?.RetryAfter;
            if (response?.Deserialize<AcmeResources.RenewalInfo>().SuggestedWindow is { } window && window.Start < window.End)
                renewal = renewal with { SuggestedAt = RenewalPolicy.PickTimeInWindow(current, window.Start, window.End) };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            wait = (error as AcmeException)?.RetryAfter;
            LogNoSuggestion(context.Logger, error.Message);
        }

        var ticks = Math.Clamp((wait ?? SuggestionInterval).Ticks, TimeSpan.TicksPerMinute, TimeSpan.TicksPerDay);
        if (context.Table.RenewalOf(current.Id).Stamp == renewal.Stamp)
            context.Store(renewal with { NextSuggestionAt = context.Time.GetUtcNow().AddTicks(ticks) });
    }

    [LoggerMessage(LogLevel.Information, "Cannot read the CA's renewal window, so the planned renewal time is unchanged: {Reason}")]
    private static partial void LogNoSuggestion(ILogger logger, string reason);
}
