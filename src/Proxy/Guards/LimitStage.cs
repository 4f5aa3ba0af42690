using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>Counts the request against the frontend's limits, and rejects a client that exceeds one.</summary>
internal sealed class LimitStage() : RequestStage("limits")
{
    // HAProxy uses 500, which monitors would count as a service failure.
    private const int TarpitStatus = 429;

    public override StageResult OnRequest(RequestContext request) => Apply(request, request.Site?.Settings.Id, request.Paths);

    /// <summary>Applies only the bans and the frontend's own limits.</summary>
    public static StageResult OnPreflight(RequestContext request) => Apply(request, site: null, paths: null);

    private static StageResult Apply(RequestContext request, string? site, PathMatches? paths)
    {
        var frontend = request.Frontend;
        var decision = request.Client.LimitDecision;
        if (request.Client.Visitor is { Address: var address } && frontend.Limits.Guard.IsBanned(address.AddressBytes))
            decision = LimitDecision.Banned;
        if (!frontend.Limits.Guard.Lists.BannedCopies.IsEmpty && LacksBanList(request))
            return request.Fail(503, "a list of banned clients has no copy");
        if (!decision.Blocks && request.AddressDoubt is not null && MayBeBanned(request))
            return request.Fail(503, "a list of trusted proxies has no copy");
        if (!decision.Blocks && !frontend.Limits.IsEmpty)
            decision = frontend.Limits.OnRequest(request.View(), site, paths, FindSiteLimits(request));
        return Enforce(decision, request);
    }

    /// <summary>Returns the traits of all rules and limits that a request may meet under any name.</summary>
    public static RuleTraits FindTraits(RequestContext request)
    {
        var traits = request.Http.Rules.Traits | (request.Site?.Traits ?? request.BackendRules?.Rules.Traits ?? RuleTraits.None);
        var hasLimit = request.Site is { Settings.Id: var site }
            && (request.Frontend.Limits.ReadsPath(site) || FindSiteLimits(request).ReadsPath(site));
        return hasLimit ? traits | RuleTraits.PathGuard : traits;
    }

    /// <summary>Counts the original of a replay against the limits that apply only to the replay's path.</summary>
    public static StageResult OnReplay(RequestContext copy)
    {
        if (copy.Site is null || copy.Frontend.Limits.IsEmpty)
            return StageResult.Continue;
        var (request, limits, site) = (copy.Original!, copy.Frontend.Limits, copy.Site.Settings.Id);
        var decision = limits.OnRequest(copy.View(), site, copy.Paths, FindSiteLimits(copy));
        if (decision.Blocks || !HasLoginLimits(request))
            return Enforce(decision, request);
        RequestReplay.CopyIdentity(copy);
        return Enforce(limits.OnLogin(copy.View(), request.PassedLogins, site, copy.Paths, FindSiteLimits(copy)), request);
    }

    /// <summary>Applies the limits by an identity. Call it after a request's logins, and before a rule or its target responds.</summary>
    public static StageResult OnLogin(RequestContext request)
    {
        if (!HasLoginLimits(request))
            return StageResult.Continue;
        // Until the backend is selected, the request still has the headers that the client has forged for its site.
        var site = request.BackendRules is null ? null : request.Site?.Settings.Id;
        var limits = request.Frontend.Limits;
        return Enforce(limits.OnLogin(request.View(), request.PassedLogins, site, request.Paths, FindSiteLimits(request)), request);
    }

    /// <summary>Applies the limits of the entries that were found after this stage.</summary>
    public static StageResult OnPaths(RequestContext request) => request.Paths.HasPendingLimits
        ? Enforce(FindSiteLimits(request).OnPaths(request.View(), request.Paths), request)
        : StageResult.Continue;

    private static bool LacksBanList(RequestContext request)
    {
        var client = request.Client.Source;
        return request.Frontend.Limits.Guard.FindAbsentList(client.AddressBytes) is not null;
    }

    private static bool MayBeBanned(RequestContext request) =>
        request.Frontend.Limits.Guard.Lists is not { Banned.IsEmpty: true, BannedCopies.IsEmpty: true };

    private static bool HasLoginLimits(RequestContext request) => request.PassedLogins != LoginKinds.None
        && (request.PassedLogins & (request.Frontend.Limits.Logins | FindSiteLimits(request).Logins)) != 0;

    /// <summary>A site that is served on both ports counts a client once.</summary>
    private static ClientLimits FindSiteLimits(RequestContext request) =>
        request.Site is { Settings.AlsoServesHttp: true } && request.Frontend.Tls is null
        && request.Client.Connection.Loop.Frontends.FindOpen(SiteSettings.TlsFrontend) is { } secure
            ? secure.Limits
            : request.Frontend.Limits;

    private static StageResult Enforce(LimitDecision decision, RequestContext request)
    {
        if (!decision.Blocks || request.Client.Trace is { IsPreview: true })
            return StageResult.Continue;
        var wait = request.OnRefusedByLimit();
        if (decision.RetryAfter > 0)
            decision = decision with { RetryAfter = Math.Max(decision.RetryAfter, wait) };
        var countsPeer = decision.IsByAddress && request.Client.Visitor is null;
        if (countsPeer && request.Head.TryGetValue(request.Bytes, "x-forwarded-for"u8, out var clients))
        {
            var hash = new HashCode();
            hash.AddBytes(clients);
            decision = decision with { ForwardedClient = hash.ToHashCode() };
        }

        if (decision.Then is LimitAction.Tarpit tarpit)
            request.SetDeadline(tarpit.Time);
        LocalResponse response = decision.Then switch
        {
            LimitAction.Tarpit => new(request.Frontend.IsHalfFull ? LocalResponseKind.ErrorPage : LocalResponseKind.Tarpit, TarpitStatus),
            LimitAction.Deny deny => new(LocalResponseKind.ErrorPage, deny.Status),
            // A proxy would take a reset for a failure of this node, and has other clients on the connection.
            _ when request.Client.Visitor is not null => new(LocalResponseKind.ErrorPage, 403),
            _ => new(LocalResponseKind.Reset, 0),
        };
        return request.Respond(response with { Limit = decision, Reason = "the client exceeds a limit" });
    }
}
