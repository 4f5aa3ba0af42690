using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// One attempt to obtain a certificate (RFC 8555 section 7.4). The result of each step is stored on all reachable nodes before the next
/// step begins, so any of those nodes can continue the same order if this node stops.
/// </summary>
/// <param name="cancel">Cancelled when the attempt is abandoned or the node stops.</param>
/// <param name="stop">Cancelled when the node stops.</param>
internal sealed partial class OrderAttempt(
    AcmeContext context,
    AcmeSettings settings,
    AcmeRenewal renewal,
    AcmeClient client,
    AccountRegistration registration,
    CancellationToken cancel,
    CancellationToken stop)
{
    // Limits the certificate chain so that it fits into one replicated table entry, together with its private key and JSON escaping.
    private const int MaxChainLength = 40_000;

    private static readonly TimeSpan FirstPollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UsualValidationTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMinutes(3);

    private readonly AcmeCertificate? _current = context.Table.Find<AcmeCertificate>(settings.Id);
    private AcmeRenewal _renewal = renewal;
    private bool _hasCreatedOrder;

    private AcmeAccount Account => registration.Account;

    /// <summary>True if another node has taken over the order or has obtained a certificate.</summary>
    private bool IsSuperseded => !context.Table.IsCurrent(_renewal);

    /// <param name="challengeTypes">The usable types. Each failure moves the preference to the next one.</param>
    public async Task<OrderResult> RunAsync(ImmutableArray<string> challengeTypes)
    {
        var first = _renewal.Failures % challengeTypes.Length;
        try
        {
            // If two nodes start an order at the same time, only the node whose table entry wins continues after this step.
            await CommitAsync(_renewal with { IsOrdering = true });
            var action = _renewal.OrderUrl is null ? "Ordering a certificate" : "Continuing the order";
            LogStart(context.Logger, action, settings.Names[0], settings.Directory);
            var issued = await ObtainAsync([.. challengeTypes[first..], .. challengeTypes[..first]]);
            return new OrderResult(_renewal, _hasCreatedOrder, issued);
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            var failure = error as AcmeException ?? new(error is JsonException ? $"invalid response: {error.Message}" : error.Message);
            var isOrderLost = await registration.ReplaceIfInvalidAsync(failure);
            return new OrderResult(isOrderLost ? _renewal.WithoutOrder() : _renewal, _hasCreatedOrder, Error: failure);
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            return new OrderResult(_renewal, _hasCreatedOrder);
        }
    }

    private async Task<AcmeCertificate> ObtainAsync(string[] challengeTypes)
    {
        await registration.RegisterAsync();
        if (_renewal.OrderUrl is null)
        {
            var created = await client.CreateOrderAsync(Account, _current);
            _hasCreatedOrder = true;
            var key = CertificateFactory.GenerateKeyPem(settings.UsesRsa, settings.HasLargeKey);
            await CommitAsync(_renewal with { Key = key, OrderUrl = created });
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
        return Validate(new PemPair((await client.PostAsync(Account, url)).Body, _renewal.Key!));
    }

    private async Task FinalizeAsync(AcmeResources.Order order)
    {
        await CommitAsync(_renewal with { Challenges = [], IsFinalized = true });
        var request = CertificateFactory.CreateSigningRequest(settings with { Names = settings.GetNamesToOrder() }, _renewal.Key!);
        try
        {
            await client.PostAsync(Account, order.FinalizeUrl, new JsonObject { ["csr"] = Base64Url.EncodeToString(request) });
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
        List<DnsRecord> records = [];
        foreach (var challenge in _renewal.Challenges.Where(each => each.Type == AcmeSettings.Dns01))
            records.Add(await DnsRecord.FindAsync(context, settings, challenge, cancel));
        try
        {
            foreach (var record in records)
            {
                cancel.ThrowIfCancellationRequested();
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
            foreach (var record in records.TakeWhile(_ => !stop.IsCancellationRequested && !IsSuperseded))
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
            ? (offer, new Challenge(offer.Type, name, offer.Token, new AccountKey(Account.Key).Thumbprint))
            : throw new AcmeException($"the CA sent an invalid token for {name}");
    }

    private async Task RequestValidationAsync(AcmeResources.OfferedChallenge offer)
    {
        try
        {
            await client.PostAsync(Account, offer.Url, []);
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

    private async Task<string?> RunDnsProgramAsync(string action, DnsRecord record)
    {
        string[] command = [.. settings.DnsProgram, action, record.Name, record.Value];
        await context.DnsProgramLock.WaitAsync(stop);
        try
        {
            return await context.RunAsync(settings, command, [], stop);
        }
        finally
        {
            context.DnsProgramLock.Release();
        }
    }

    private async Task<AcmeResources.Order> PollWhileAsync(params string[] states)
    {
        for (var waited = TimeSpan.Zero; ;)
        {
            var response = await client.PostAsync(Account, _renewal.OrderUrl!);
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
        // A CA may return one open order for two requests with the same names. The other request has then finalized it with its own key.
        using var leaf = X509Certificate2.CreateFromPem(pem.Chain);
        if (!CertificateFactory.IsKeyOf(leaf, pem.Key))
        {
            _renewal = _renewal.WithoutOrder();
            throw new AcmeException("the order's certificate is for another key; the next attempt creates a new order");
        }

        var issued = CertificateFactory.Parse(pem);
        if (settings.GetNamesToOrder().Except(issued.Names).FirstOrDefault() is { } missing)
            throw new AcmeException($"the issued certificate lacks the name {missing}");
        return TlsValidation.CheckCertificate(issued) is { } reason
            ? throw new AcmeException($"OpenSSL rejects the issued certificate: {reason}")
            : new AcmeCertificate(settings.Id, pem, issued.NotBefore, issued.NotAfter);
    }

    private async Task<T> ReadAsync<T>(string url) => (await client.PostAsync(Account, url)).Deserialize<T>();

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
    private static partial void LogStart(ILogger logger, string action, string name, RequestUrl directory);

    [LoggerMessage(LogLevel.Warning, "Cannot delete the TXT record for {Name}: {Reason}")]
    private static partial void LogCleanupFailed(ILogger logger, string name, string reason);
}
