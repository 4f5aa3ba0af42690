using System.Collections.Immutable;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Core;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Frontends;

/// <summary>Applies a frontend's limits on one loop. May be created on any thread.</summary>
internal sealed class ClientLimits
{
    public static readonly ClientLimits None = new(new ClientGuard(), [], isHttp: false, loop: null!);

    private readonly Limit[] _limits;
    private readonly Dictionary<string, Limit> _bySite;
    private readonly HashSet<string> _sitesReadingPath;
    private readonly bool _isHttp;
    private readonly bool _readsPath;
    private readonly bool _countsErrors;
    private readonly bool _countsBytes;

    public ClientLimits(ClientGuard guard, ImmutableArray<LimitTable> limits, bool isHttp, EventLoop loop)
    {
        Guard = guard;
        _isHttp = isHttp;
        _limits = [.. limits.Where(table => !table.Settings.IsOfSite).Select(table => new Limit(table, isHttp, loop))];
        Tables = [.. _limits.Select(limit => limit.Table)];
        _bySite = limits.Where(table => table.Settings.IsOfSite)
            .ToDictionary(table => table.Settings.Name, table => new Limit(table, isHttp, loop));
        _readsPath = _limits.Any(limit => GuardCondition.ReadsPath(limit.Settings.When));
        _sitesReadingPath = [.. _bySite.Keys.Where(name => GuardCondition.ReadsPath(_bySite[name].Settings.When))];
        _countsErrors = limits.Any(table => table.Settings.Count == LimitCount.Errors);
        _countsBytes = limits.Any(table => table.Settings.Count == LimitCount.BytesOut);
        Logins = limits.Aggregate(LoginKinds.None, (kinds, table) => kinds | (table.Settings.Login?.Kinds ?? LoginKinds.None));
    }

    public ClientGuard Guard { get; }

    /// <summary>What a connection must keep for <see cref="OnConnectionClosed"/>.</summary>
    public LimitTable[] Tables { get; }

    /// <summary>The logins after which any limit counts.</summary>
    public LoginKinds Logins { get; }

    /// <summary>True if there are no limits, so requests need no check.</summary>
    public bool IsEmpty => _limits.Length == 0 && _bySite.Count == 0;

    /// <summary>True if a limit of the frontend, or that of a site, has a condition on the path.</summary>
    /// <param name="site">A <see cref="SiteSettings.Id"/>.</param>
    public bool ReadsPath(string site) => _readsPath || _sitesReadingPath.Contains(site);

    /// <summary>Counts a new connection and checks its client against the bans and limits.</summary>
    /// <param name="entered">
    /// Receives a bit mask of the limits that now count this connection as open. Pass it to <see cref="OnConnectionClosed"/>.
    /// </param>
    public LimitDecision OnConnection(IRuleClient session, out uint entered)
    {
        entered = 0;
        var client = session.Source;
        if (Guard.IsBanned(client.AddressBytes) || (!_isHttp && Guard.FindAbsentList(client.AddressBytes) is not null))
            return LimitDecision.Banned;
        var now = session.Connection.Loop.Now;
        var decision = default(LimitDecision);
        for (var i = 0; i < _limits.Length; i++)
        {
            var limit = _limits[i];
            if (!limit.IsForConnections || !limit.Applies(new MessageView(default, null!, null, 0, session, null)))
                continue;
            var source = LimitSource.FromAddress(client.AddressBytes, limit.Settings.Key);
            if (session.Trace is { } trace && limit.Settings.Count is LimitCount.Connections or LimitCount.OpenConnections)
                trace.Count(limit);
            else if (limit.Settings.Count == LimitCount.Connections)
                limit.Table.Count(source, now, 1);
            else if (limit.Settings.Count == LimitCount.OpenConnections && limit.Table.Connections!.TryAdd(source.Number))
                entered |= 1u << i;
            if (!decision.Blocks && limit.IsExceeded(source, now, session.Trace) && !Guard.IsAllowed(client.AddressBytes))
                decision = limit.Refuse(source, now, session);
        }

        return decision;
    }

    /// <summary>Removes a closed connection from the counts of open connections.</summary>
    public static void OnConnectionClosed(LimitTable[] tables, in SocketName client, uint entered)
    {
        for (var i = 0; entered != 0; i++, entered >>= 1)
        {
            if ((entered & 1) != 0)
                tables[i].Connections!.Remove(LimitSource.FromAddress(client.AddressBytes, tables[i].Settings.Key).Number);
        }
    }

    /// <summary>Counts a request and checks its client against the limits.</summary>
    /// <param name="site">The <see cref="SiteSettings.Id"/> of the request's site, or null.</param>
    /// <param name="ofSite">Has the limits of the site and its paths; null for this frontend.</param>
    public LimitDecision OnRequest(
        scoped in MessageView request, string? site = null, PathMatches? paths = null, ClientLimits? ofSite = null)
    {
        ofSite ??= this;
        var decision = default(LimitDecision);
        foreach (var limit in _limits)
            CountRequest(limit, request, ref decision);
        if (site is not null && ofSite._bySite.TryGetValue(site, out var own))
            CountRequest(own, request, ref decision);
        return paths is { HasPendingLimits: true } ? ofSite.OnPaths(request, paths, decision) : decision;
    }

    /// <summary>Counts a request against the limits of those paths that have not counted it yet.</summary>
    /// <param name="decision">The result of the limits before these.</param>
    public LimitDecision OnPaths(scoped in MessageView request, PathMatches paths, LimitDecision decision = default)
    {
        while (paths.TakeLimit() is { } path)
        {
            if (_bySite.TryGetValue(path.Settings.Backend, out var own))
                CountRequest(own, request, ref decision);
        }

        return decision;
    }

    /// <summary>Counts a request against those limits by an identity that have not counted it yet.</summary>
    /// <param name="site">Null to leave out the limits of the site and its paths.</param>
    /// <param name="ofSite">Has those limits.</param>
    public LimitDecision OnLogin(scoped in MessageView request, LoginKinds passed, string? site, PathMatches paths, ClientLimits ofSite)
    {
        var decision = default(LimitDecision);
        foreach (var limit in _limits)
            CountIdentity(limit, request, passed, ref decision);
        if (site is null)
            return decision;
        CountIdentity(ofSite._bySite.GetValueOrDefault(site), request, passed, ref decision);
        foreach (var path in paths.Limits)
            CountIdentity(ofSite._bySite.GetValueOrDefault(path.Settings.Backend), request, passed, ref decision);
        return decision;
    }

    /// <summary>Counts a request that ended with a client error status.</summary>
    public void OnClientError(in SocketName client, long now)
    {
        if (_countsErrors)
            Count(LimitCount.Errors, client, now, 1);
    }

    /// <summary>Counts bytes sent to the client.</summary>
    public void OnBytesSent(in SocketName client, long now, long bytes)
    {
        if (_countsBytes)
            Count(LimitCount.BytesOut, client, now, bytes);
    }

    private void CountRequest(Limit limit, scoped in MessageView request, ref LimitDecision decision)
    {
        if (limit.Settings.Login is not null)
        {
            request.Client.Trace?.Add("limit", $"{limit.Settings.Name}: counts after the login, {limit.Settings.Text}");
            return;
        }

        if (!limit.IsForRequests || !limit.Applies(request) || request.State?.TryCountOnce(limit.Table) == false)
            return;
        if (limit.Settings.Count == LimitCount.Requests)
            request.Client.Trace?.Count(limit);
        var client = request.Source;
        if (limit.Settings.Key.On == StickKey.Source)
            CountSource(limit, LimitSource.FromAddress(client.AddressBytes, limit.Settings.Key), request, ref decision);
        else if (limit.Key is not null)
            CountKeys(limit, request, client, ref decision);
        else if (LimitSource.TryRead(request.Request!, request.Bytes, limit.Table.Key, out var source))
            CountSource(limit, source, request, ref decision);
    }

    private void CountIdentity(Limit? limit, scoped in MessageView request, LoginKinds passed, ref LimitDecision decision)
    {
        if (limit?.Settings.Login is not { } login || (login.Kinds & passed) == 0 || !limit.Applies(request)
            || !request.State!.TryCountOnce(limit.Table))
        {
            return;
        }

        if (limit.HasIdentity(request))
        {
            request.Client.Trace?.Count(limit);
            CountKeys(limit, request, request.Source, ref decision);
        }
        else if (!limit.Settings.IsOptional && !decision.Blocks && limit.Settings.Then is not LimitAction.Log && !IsAllowed(request.Source))
        {
            request.Client.Trace?.Add("limit", $"{limit.Settings.Name}: refuses the request, because its login has not supplied the key");
            decision = LimitDecision.Unidentified;
        }
    }

    private void CountKeys(Limit limit, scoped in MessageView request, in SocketName client, ref LimitDecision decision)
    {
        Span<KeyHash> keys = stackalloc KeyHash[TextKey.MaxCount];
        var isCountable = limit.Key!.TryReadAll(request, keys, out var count);
        foreach (var key in keys[..count])
            CountSource(limit, new LimitSource(key.Number, key.Start), request, ref decision);
        if (isCountable || decision.Blocks || limit.Settings.Then is LimitAction.Log || Guard.IsAllowed(client.AddressBytes))
            return;
        request.Client.Trace?.Add("limit", $"{limit.Settings.Name}: refuses the request, because {TextKey.Excess}");
        decision = LimitDecision.Uncountable;
    }

    private void CountSource(Limit limit, in LimitSource source, scoped in MessageView request, ref LimitDecision decision)
    {
        var session = request.Client;
        var now = session.Connection.Loop.Now;
        var isCounted = limit.Settings.Count == LimitCount.Requests && session.Trace is null;
        // A refund would come too late for the peers, and would leave the time of the request in the count.
        var isRefused = isCounted && limit.Settings.CountsOnlyAdmitted && (decision.Blocks || WouldRefuse(limit, source, session));
        request.State?.OnChecked(limit.Table, source, isCounted && !isRefused);
        var isExceeded = isRefused
            || (isCounted ? limit.Table.Count(source, now, 1) > limit.Settings.Max : limit.IsExceeded(source, now, session.Trace));
        if (isExceeded && !decision.Blocks && !IsAllowed(session.Source))
            decision = limit.Refuse(source, now, session);
    }

    private bool WouldRefuse(Limit limit, in LimitSource source, IRuleClient session) => limit.Settings.Then is not LimitAction.Log
        && limit.Table.IsExceeded(source, session.Connection.Loop.Now, uncounted: 1) && !IsAllowed(session.Source);

    private bool IsAllowed(in SocketName client) => Guard.IsAllowed(client.AddressBytes);

    private void Count(LimitCount kind, in SocketName client, long now, long amount)
    {
        foreach (var limit in _limits)
        {
            if (limit.Settings.Count == kind)
                limit.Table.Count(LimitSource.FromAddress(client.AddressBytes, limit.Settings.Key), now, amount);
        }
    }

    /// <summary>One configured client limit, as this loop applies it.</summary>
    private sealed class Limit
    {
        private readonly CompiledCondition? _when;
        private readonly TextKey[] _identity;

        public Limit(LimitTable table, bool isHttp, EventLoop loop)
        {
            (Table, Settings) = (table, table.Settings);
            _when = Settings.When is null ? null : GuardCondition.Compile(Settings.When, loop.Rules, isException: false, isLimit: true);
            Key = Settings.Key.On == StickKey.Text ? new TextKey(Settings.Key.Name) : null;
            _identity = [.. (Settings.Login?.Values ?? []).Select(value => new TextKey(value))];
            IsForRequests = isHttp && Settings.Count is not (LimitCount.OpenConnections or LimitCount.Connections);
            // A request limit whose action resets the connection is also checked at accept, unless it depends on the request's content.
            IsForConnections = !IsForRequests
                || (Settings.Key.On == StickKey.Source && _when is null && Settings.Then is LimitAction.Reject or LimitAction.Ban);
        }

        public LimitTable Table { get; }

        public LimitSettings Settings { get; }

        /// <summary>Null unless the key is a text.</summary>
        public TextKey? Key { get; }

        public bool IsForConnections { get; }

        public bool IsForRequests { get; }

        public bool Applies(in MessageView message) => _when is null || _when.Evaluate(message);

        public bool HasIdentity(in MessageView message)
        {
            foreach (var part in _identity)
            {
                if (!part.Exists(message))
                    return false;
            }

            return true;
        }

        public bool IsExceeded(in LimitSource source, long now, RouteTrace? trace) =>
            Table.IsExceeded(source, now, trace?.CountIn(this) ?? 0);

        public LimitDecision Refuse(in LimitSource source, long now, IRuleClient client)
        {
            var trace = client.Trace;
            trace?.Add("limit", $"{Settings.Name}: over {Settings.Text}, then {Settings.ThenText}");
            // For a request, LimitStage adds the waits of all its limits.
            var wait = IsForConnections ? Table.GetWait(source, now) : 0;
            return new(Settings.Then, ShouldLog: trace is null && Table.RecordRefusal(source, now, client.Source), Math.Max(wait, 1))
            {
                IsByAddress = Settings.Key.On == StickKey.Source,
            };
        }
    }
}

/// <summary>The result of checking a connection or request against the limits. The default value allows it.</summary>
/// <param name="Then">The action of the exceeded limit, or null.</param>
/// <param name="ShouldLog">True if this client has not been logged recently.</param>
/// <param name="RetryAfter">Seconds until the client may be under the limit again.</param>
internal readonly record struct LimitDecision(LimitAction? Then, bool ShouldLog, int RetryAfter)
{
    public static readonly LimitDecision Banned = new(new LimitAction.Reject(), ShouldLog: false, RetryAfter: 0);

    public static readonly LimitDecision Uncountable = new(new LimitAction.Deny(400), ShouldLog: true, RetryAfter: 0);

    public static readonly LimitDecision Unidentified = new(new LimitAction.Deny(403), ShouldLog: true, RetryAfter: 0);

    /// <summary>True if a rule has refused the request for its <c>tracked-rate</c>. That is no client error.</summary>
    public bool IsOverQuota { get; init; }

    public bool IsByAddress { get; init; }

    /// <summary>The hash of X-Forwarded-For, if the limit has counted the address of an untrusted proxy instead. Otherwise null.</summary>
    public int? ForwardedClient { get; init; }

    public bool Blocks => Then is not (null or LimitAction.Log);

    /// <summary>True if, in mode http, the client gets an error response to its first request.</summary>
    public bool NeedsResponse => Then is LimitAction.Deny or LimitAction.Tarpit;
}
