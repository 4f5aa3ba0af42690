using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Common;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// One attempt to obtain a certificate (RFC 8555 section 7.4). The result of each step is stored on all reachable nodes before the next
/// step begins, so any of those nodes can continue the same order if this node stops.
/// </summary>
internal sealed partial class OrderAttempt(
    AcmeContext context, AcmeSettings settings, AcmeRenewal renewal, AcmeClient client, CancellationToken cancel)
{
    // Limits the certificate chain so that it fits into one replicated table entry, together with its private key and JSON escaping.
    private const int MaxChainLength = 40_000;

    // After this many attempts, a new order is created, in case the CA has left the current order stuck.
    private const int MaxAttemptsPerOrder = 5;

    // A finalized order is kept longer, because each issued certificate counts against the CA's weekly limit.
    private const int MaxAttemptsPerFinalizedOrder = 12;

    // Enough for an error that lists many names, or has a link with a token.
    private const int MaxErrorLength = 4000;

    private static readonly TimeSpan FirstPollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UsualValidationTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMinutes(3);

    private readonly AcmeCertificate? _current = context.Table.Find<AcmeCertificate>(settings.Id);
    private AcmeRenewal _renewal = renewal;
    private AcmeAccount _account = context.Table.Find<AcmeAccount>(settings.AccountId)
        ?? new AcmeAccount(settings.AccountId, CertificateFactory.GenerateKeyPem(isRsa: false), null);

    /// <summary>True if another node has taken over the order or has obtained a certificate.</summary>
    private bool IsSuperseded => context.Table.RenewalOf(settings.Id) is var latest
        && (latest.Stamp, latest.Author, latest.Replaces) != (_renewal.Stamp, _renewal.Author, _renewal.Replaces);

    /// <summary>Runs the attempt and stores its outcome in the ACME table: either the certificate or the failure.</summary>
    /// <param name="challengeTypes">The usable types. Each failure moves the preference to the next one.</param>
    public async Task RunAsync(ImmutableArray<string> challengeTypes)
    {
        var first = _renewal.Failures % challengeTypes.Length;
        try
        {
            // If two nodes start an order at the same time, only the node whose table entry wins continues after this step.
            await CommitAsync(_renewal with { IsOrdering = true });
            var action = _renewal.OrderUrl is null ? "Ordering a certificate" : "Continuing the order";
            LogStart(context.Logger, action, settings.Names[0], settings.Directory);
            context.Store(await ObtainAsync([.. challengeTypes[first..], .. challengeTypes[..first]]));
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            await ReplaceInvalidAccountAsync(error as AcmeException);
            if (!IsSuperseded)
                RecordFailure(error as AcmeException ?? new(error is JsonException ? $"invalid response: {error.Message}" : error.Message));
        }
    }

    private async Task<AcmeCertificate> ObtainAsync(string[] challengeTypes)
    {
        // Store the account even if it is already in the table. This refreshes the entry, so that it is not evicted as the oldest.
        context.Store(_account);
        if (_account.Url is null)
            _account = context.Store(_account with { Url = await client.RegisterAsync(_account) });
        if (_renewal.OrderUrl is null)
        {
            var key = CertificateFactory.GenerateKeyPem(settings.UsesRsa);
            await CommitAsync(_renewal with { Key = key, OrderUrl = await client.CreateOrderAsync(_account, _current) });
        }

        var order = await ReadAsync<AcmeResources.Order>(_renewal.OrderUrl!);
        if (order.Status == "pending")
            order = await AuthorizeAsync(order, challengeTypes);
        if (order.Status == "ready")
            await FinalizeAsync(order);

        order = await PollWhileAsync("pending", "ready", "processing");
        if (order is not { Status: "valid", Certificate: { } url })
        {
            _renewal = _renewal with { IsFinalized = false };
            throw new AcmeException(await FindValidationErrorAsync(order, _ => true)
                ?? $"the order is {order.Status}: {order.Error?.Describe() ?? "the CA gave no reason"}");
        }

        _renewal = _renewal with { IsFinalized = true };
        return Validate(new PemPair((await client.PostAsync(_account, url)).Body, _renewal.Key!));
    }

    private async Task FinalizeAsync(AcmeResources.Order order)
    {
        await CommitAsync(_renewal with { Challenges = [], IsFinalized = true });
        var request = CertificateFactory.CreateSigningRequest(settings with { Names = settings.GetNamesToOrder() }, _renewal.Key!);
        try
        {
            await client.PostAsync(_account, order.FinalizeUrl, new JsonObject { ["csr"] = Base64Url.EncodeToString(request) });
        }
        catch (AcmeException error) when (!error.IsTransient)
        {
            // The CA rejects a repeated request if only the response to the first one was lost.
            order = await ReadAsync<AcmeResources.Order>(_renewal.OrderUrl!);
            if (error.Type == "orderNotReady" || order.Status is "processing" or "valid")
                return;
            _renewal = _renewal with { IsFinalized = false };
            throw;
        }
    }

    private async Task<AcmeResources.Order> AuthorizeAsync(AcmeResources.Order order, string[] types)
    {
        var open = new List<(AcmeResources.OfferedChallenge Offer, Challenge Challenge)>();
        foreach (var url in order.Authorizations.Take(settings.Names.Length))
        {
            if (await ReadAsync<AcmeResources.Authorization>(url) is { Status: "pending" } authorization)
                open.Add(SelectChallenge(authorization, types));
        }

        // Replicates the challenges first, because the CA's validation request may reach any node.
        await CommitAsync(_renewal with { Challenges = [.. open.Select(each => each.Challenge)] });
        var records = _renewal.Challenges.Where(challenge => challenge.Type == AcmeSettings.Dns01).ToList();
        try
        {
            foreach (var record in records)
            {
                if (await RunDnsProgramAsync("present", record) is { } failure)
                    throw new AcmeException(failure) { IsTransient = true };
            }

            if (records.Count > 0)
                await Task.Delay(settings.DnsWait, context.Time, cancel);
            foreach (var (offer, _) in open.Where(each => each.Offer.Status == "pending"))
                await RequestValidationAsync(offer);
            return await PollWhileAsync("pending");
        }
        finally
        {
            // Skips the cleanup if another node may continue the order, because that node still needs the DNS records.
            foreach (var record in records.TakeWhile(_ => !cancel.IsCancellationRequested && !IsSuperseded))
            {
                if (await RunDnsProgramAsync("cleanup", record) is { } failure)
                    LogCleanupFailed(context.Logger, record.Name, failure);
            }
        }
    }

    private (AcmeResources.OfferedChallenge, Challenge) SelectChallenge(AcmeResources.Authorization authorization, string[] types)
    {
        // Validate the name and the token from the CA first, because they are passed to external programs and used in challenge responses.
        var name = authorization.Identifier.Value;
        if (!settings.Names.Contains(name) && !settings.Names.Contains($"*.{name}"))
            throw new AcmeException($"the CA requires validation of {name}, which was not ordered");
        var offers = authorization.Challenges ?? [];
        // A validation that an earlier attempt has started must keep its response.
        var offer = types.SelectMany(type => offers.Where(each => each.Type == type)).MinBy(each => each.Status != "processing")
            ?? throw new AcmeException($"the CA does not offer the {string.Join(" or ", types)} challenge for {name}, "
                + $"only {string.Join(", ", offers.Select(each => each.Type))}");
        return ChallengeResponses.IsToken(Encoding.UTF8.GetBytes(offer.Token))
            ? (offer, new Challenge(offer.Type, name, offer.Token, new AccountKey(_account.Key).Thumbprint))
            : throw new AcmeException($"the CA sent an invalid token for {name}");
    }

    private async Task RequestValidationAsync(AcmeResources.OfferedChallenge offer)
    {
        try
        {
            await client.PostAsync(_account, offer.Url, []);
        }
        catch (AcmeException error) when (!error.IsTransient)
        {
            // Rethrow only if the order and its challenge are both still pending. If either has moved on, the error is expected: the node
            // that began the order has already requested validation, or the validation of another domain name has ended the order.
            if ((await ReadAsync<AcmeResources.Order>(_renewal.OrderUrl!)).Status == "pending"
                && (await ReadAsync<AcmeResources.OfferedChallenge>(offer.Url)).Status == "pending")
            {
                throw;
            }
        }
    }

    // Runs the configured program that creates or removes the TXT record of a DNS-01 challenge (RFC 8555 section 8.4).
    private Task<string?> RunDnsProgramAsync(string action, Challenge challenge)
    {
        var value = Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(challenge.KeyAuthorization())));
        return context.RunAsync(settings, [.. settings.DnsProgram, action, $"_acme-challenge.{challenge.Name}.", value], [], cancel);
    }

    private async Task<AcmeResources.Order> PollWhileAsync(params string[] states)
    {
        for (var waited = TimeSpan.Zero; ;)
        {
            var response = await client.PostAsync(_account, _renewal.OrderUrl!);
            var order = response.Deserialize<AcmeResources.Order>();
            if (!states.Contains(order.Status))
                return order;
            var pause = new[] { FirstPollInterval, waited / 2, response.RetryAfter ?? default }.Max();
            var isOverdue = (waited += pause) > PollTimeout;
            // step-ca leaves a failed challenge pending. One that is "processing" is still being retried (RFC 8555 section 8.2).
            if (order.Status == "pending" && waited > UsualValidationTime
                && await FindValidationErrorAsync(order, offer => isOverdue || offer.Status != "processing") is { } failure)
            {
                throw new AcmeException(failure);
            }

            if (isOverdue)
                throw new AcmeException($"the order is still {order.Status}") { IsTransient = true, RetryAfter = response.RetryAfter };
            await Task.Delay(pause, context.Time, cancel);
        }
    }

    private async Task<string?> FindValidationErrorAsync(AcmeResources.Order order, Func<AcmeResources.OfferedChallenge, bool> isFinal)
    {
        var errors = new OrderedDictionary<string, string>();
        foreach (var url in order.Authorizations.Take(settings.Names.Length))
        {
            var authorization = await ReadAsync<AcmeResources.Authorization>(url);
            var failed = authorization.Challenges?.FirstOrDefault(offer => offer.Error is not null && isFinal(offer));
            var name = authorization.Identifier.Value;
            if (failed is not null && authorization.Status != "valid")
                errors[name] = $"{failed.Type} validation of {name} failed: {failed.Error!.Describe()}";
        }

        if (errors.Count == 0)
            return null;
        // The authorization of a wildcard names its domain.
        _renewal = _renewal with { FailedNames = [.. settings.Names.Where(name => errors.ContainsKey(name.TrimStart('*', '.')))] };
        return string.Join("; ", errors.Values);
    }

    private AcmeCertificate Validate(PemPair pem)
    {
        if (pem.Chain.Length > MaxChainLength)
            throw new AcmeException($"the issued certificate chain has {pem.Chain.Length} bytes; the limit is {MaxChainLength}");
        var issued = CertificateFactory.Parse(pem);
        if (settings.GetNamesToOrder().Except(issued.Names).FirstOrDefault() is { } missing)
            throw new AcmeException($"the issued certificate lacks the name {missing}");
        return TlsValidation.CheckCertificate(issued) is { } reason
            ? throw new AcmeException($"OpenSSL rejects the issued certificate: {reason}")
            : new AcmeCertificate(settings.Id, pem, issued.NotBefore, issued.NotAfter);
    }

    /// <summary>Makes the next attempt register again if the CA has lost or deactivated the account. Its order is lost with it.</summary>
    private async Task ReplaceInvalidAccountAsync(AcmeException? error)
    {
        if (error?.Type == "accountDoesNotExist")
            context.Store(_account with { Url = null });
        else if (error?.Type == "unauthorized" && _account.Url is not null && await client.IsDeactivatedAsync(_account))
            context.Store(_account with { Url = null, Key = CertificateFactory.GenerateKeyPem(isRsa: false) });
        else
            return;
        _renewal = WithoutOrder(_renewal);
    }

    private static AcmeRenewal WithoutOrder(AcmeRenewal renewal) =>
        renewal with { OrderUrl = null, Key = null, Challenges = [], IsFinalized = false, OrderFailures = 0 };

    private void RecordFailure(AcmeException error)
    {
        var failures = _renewal.Failures + 1;
        var now = context.Time.GetUtcNow();
        var retryAt = now + new[] { RenewalPolicy.GetBackoff(_current, failures), error.RetryAfter ?? default }.Max();
        var text = PrintableText.From(error.Message[..Math.Min(error.Message.Length, MaxErrorLength)]).TrimEnd('.');
        var next = _renewal with { IsOrdering = false, Failures = failures, Error = text, FailedAt = now, RetryAt = retryAt };
        var attempts = next.OrderFailures + 1;
        var keepsOrder = next.IsFinalized ? attempts < MaxAttemptsPerFinalizedOrder : error.IsTransient && attempts < MaxAttemptsPerOrder;
        context.Store(keepsOrder && next.OrderUrl is not null ? next with { OrderFailures = attempts } : WithoutOrder(next));
        LogFailure(context.Logger, settings.Names[0], text, retryAt);
    }

    private async Task<T> ReadAsync<T>(string url) => (await client.PostAsync(_account, url)).Deserialize<T>();

    private async Task CommitAsync(AcmeRenewal next)
    {
        if (!IsSuperseded)
        {
            _renewal = context.Store(next);
            await context.SynchronizeAsync(cancel);
        }

        if (IsSuperseded)
            throw new AcmeException("another node has taken over this certificate order");
    }

    [LoggerMessage(LogLevel.Information, "{Action} for {Name} at {Directory}.")]
    private static partial void LogStart(ILogger logger, string action, string name, string directory);

    [LoggerMessage(LogLevel.Warning, "Cannot delete the TXT record for {Name}: {Reason}")]
    private static partial void LogCleanupFailed(ILogger logger, string name, string reason);

    [LoggerMessage(LogLevel.Warning, "Cannot obtain a certificate for {Name}: {Reason}. Next attempt at {RetryAt:u}.")]
    private static partial void LogFailure(ILogger logger, string name, string reason, DateTimeOffset retryAt);
}
