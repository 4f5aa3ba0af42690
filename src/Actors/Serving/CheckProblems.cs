using System.Globalization;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>
/// Raises a warning for each backend whose checks have found something that changes no server's state, but needs an operator. A check that
/// fails for another reason refutes nothing, so the warning then stays. Times are in seconds.
/// </summary>
internal sealed class CheckProblems(TimeProvider time)
{
    private const int MaxNames = 2;

    // A full database admits a client whenever another has left. Refusals that are this close are one period.
    private const int MaxRefusalGapSeconds = 10;

    private Dictionary<(string Backend, string Address), Trouble> _troubles = [];

    /// <param name="health">This node's backends, by name.</param>
    public void Update(
        NodeConfiguration settings, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health, NodeProblems problems, long now)
    {
        var map = ServiceMap.Of(settings);
        var known = _troubles;
        _troubles = [];
        foreach (var backend in health.Values.Where(backend => !map.SharesServers(backend.Backend)))
        {
            foreach (var server in backend.Servers.Where(server => server.Admin != AdminState.Maint))
            {
                var key = (backend.Backend, server.Address);
                var before = known.GetValueOrDefault(key, Trouble.None);
                var isQuiet = before == Trouble.None && server.Last is { Certificate: null or { IsExpiring: false }, Refusal: null };
                if (isQuiet && server.Last is { LacksGroupGrant: false, LacksStatusGrant: false })
                    continue;
                if (Continue(before, map, backend.Backend, server, now, (long)settings.Alerts.Delay.TotalSeconds) is { } trouble)
                    _troubles[key] = trouble;
            }
        }

        Report(ProblemKind.ServerCertificate, trouble => trouble.Certificate is not null, DescribeCertificates);
        Report(ProblemKind.ServerFull, trouble => trouble.IsFull, DescribeFull);
        Report(ProblemKind.CheckGrant, trouble => trouble.LacksGrant, DescribeGrant);

        void Report(ProblemKind kind, Func<Trouble, bool> matches, Func<string, List<Trouble>, string> describe)
        {
            var found = _troubles.Where(each => matches(each.Value)).ToLookup(each => each.Key.Backend, each => each.Value);
            problems.Clear(kind, backend => !found.Contains(backend));
            foreach (var backend in found)
                problems.Raise(kind, backend.Key, describe(map.TitleOf(backend.Key), [.. backend]));
        }
    }

    /// <summary>Returns null if the server has no trouble.</summary>
    private static Trouble? Continue(
        Trouble before, ServiceMap map, string backend, HealthMessages.BackendServer server, long now, long delay)
    {
        // A node that only has a peer's result leaves the warning to that peer.
        var last = server.Last;
        if (last.PeerCode != ProbeCode.Unknown || map.FindServer(backend, server.Server) is not { } settings)
            return null;
        var check = map.FindBackend(backend)!.CheckOf(settings);
        var certificate = last.Certificate ?? (last.Ok ? null : before.Certificate);
        var isShown = certificate is { IsExpiring: true } && (certificate.IsVerified || IsPassedThrough(map, backend, settings));
        var isAdmitted = last is { Ok: true } or { Code: ProbeCode.L7ROLE or ProbeCode.L7STS, Refusal: null };
        var next = before with
        {
            Address = server.Address,
            Certificate = isShown ? certificate : null,
            LacksGrant = last.LacksGroupGrant || last.LacksStatusGrant || (before.LacksGrant && !isAdmitted),
            IsInGroup = isAdmitted ? last.LacksGroupGrant : before.IsInGroup,
        };

        // A full server that is down has a finding with that reason.
        var isRefusing = last.Refusal?.Kind == RefusalKind.Full && server.Condition != ServerCondition.Down;
        if (check?.WarnsIfFull == true && (isRefusing || (before.IsFull && !isAdmitted)))
            next = next with { FullSince = before.FullSince ?? now, FullAt = now, IsFull = now - (before.FullSince ?? now) >= delay };
        else if (check?.WarnsIfFull != true || now - before.FullAt > MaxRefusalGapSeconds)
            next = next with { FullSince = null, IsFull = false };
        return next is { Certificate: null, FullSince: null, LacksGrant: false } ? null : next;
    }

    /// <summary>True if clients make their own TLS handshake with the port that the check has reached.</summary>
    private static bool IsPassedThrough(ServiceMap map, string name, ServerSettings server)
    {
        var backend = map.FindBackend(name)!;
        if (backend.CheckOf(server)?.TargetOf(server) is not { } target || target.Host != server.Host)
            return false;
        if (backend.Tls is not null && !server.SkipsTls)
            return false;
        return map.FrontendsOf(name).Any(frontend => frontend is { Http: null, Tls: null }
            && (target.Port == server.Port || (backend.Balancing.KeepsPort && frontend.Binds.Any(bind => bind.Port == target.Port))));
    }

    private static string ListAddresses(IEnumerable<Trouble> servers) => NameList.Format(servers.Select(each => each.Address), MaxNames);

    private static string DescribeFull(string title, List<Trouble> servers) =>
        $"{title} has too many clients on {ListAddresses(servers)}, so new ones are refused. Close leaked connections, or raise the "
        + "server's limit.";

    private static string DescribeGrant(string title, List<Trouble> servers) => servers.Exists(server => server.IsInGroup)
        ? $"the check of {title} cannot read the state of the MySQL group on {ListAddresses(servers)}. Run GRANT SELECT ON "
            + "performance_schema.* for its account."
        : $"the check of {title} lacks the privilege to read the replication status on {ListAddresses(servers)}. Run GRANT REPLICA "
            + "MONITOR ON *.* (MySQL: REPLICATION CLIENT) for its account.";

    private string DescribeCertificates(string title, List<Trouble> servers)
    {
        var first = servers.MinBy(server => server.Certificate!.NotAfter)!.Certificate!;
        var addresses = ListAddresses(servers.Where(server => server.Certificate!.NotAfter == first.NotAfter));
        var verb = first.NotAfter <= time.GetUtcNow().UtcDateTime ? "expired" : "expires";
        var date = first.NotAfter.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        var doubt = first.HasSni ? "" : " The check has no sni, so this may be a default certificate that clients do not get.";
        return $"the certificate of {title} on {addresses} {verb} on {date} UTC. Renew it on the server.{doubt}";
    }

    /// <summary>What the checks of one server have found.</summary>
    /// <param name="FullSince">The start of the current period of refusals, or null.</param>
    /// <param name="FullAt">Its latest moment.</param>
    /// <param name="IsFull">True once that period has lasted for the delay of alerts.</param>
    private sealed record Trouble(string Address, SeenCertificate? Certificate, long? FullSince, long FullAt, bool IsFull, bool LacksGrant)
    {
        public static readonly Trouble None = new("", null, null, 0, false, false);

        /// <summary>True if the missing grant is that for a MySQL group.</summary>
        public bool IsInGroup { get; init; }
    }
}
