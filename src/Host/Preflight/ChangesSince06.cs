using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.7.</summary>
internal sealed class ChangesSince06(ConfigResult read) : ReleaseChanges("0.6", read)
{
    protected override Change[] ListChanges() => [.. ListSecurityFixes(), .. ListDisruptiveChanges(), .. ListOtherChanges()];

    private Change[] ListSecurityFixes() =>
    [
        new(
            SharedFiles,
            "config apply of an export left out changed files; if this is a password file, check it with haactors edit FILE"),
        new(
            Services.Sites.Where(HasRestoredGuard).Select(site => site.Name),
            "an empty guard in a pattern no longer lifts that of a later pattern, unless it lies inside that pattern"),
    ];

    private Change[] ListDisruptiveChanges() =>
    [
        new(
            Vips(vip => vip.IsRelayed && !HasFrontend(vip)),
            "other programs keep their connections on a previous owner, and status now warns; for a single writer, set drain-timeout = 0s"),
        new(
            Vips(vip => vip is { Home: not null, Preempt: true, AddressOwner: false } && !Services.Placement.ReturnHome),
            "after a short outage of its home, the VIP may stay on the successor; set placement.return-home to get it back"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.Required: DatabaseRole.Primary }),
            "Galera's single writer stays while it is desynchronized or full; to move the writes, drain it"),
        new(
            Checks(check => check.Probe is UdpProbeSettings),
            "the check also sends an empty datagram, and fails if the port is closed; check.type = icmp only pings"),
        new(
            Frontends(frontend => frontend.Kernel is { UdpBinds.IsEmpty: false }),
            "a drain with --wait moves UDP flows to other servers; omit --wait to let calls finish"),
        new(
            Services.RevocationFiles.Select(file => file.Original ?? file.Path),
            "a newer revocation list takes effect without a reload, and an expired one makes the status bad"),
    ];

    private Change[] ListOtherChanges() =>
    [
        new(
            Backends(backend => backend.Http.Php is not null),
            "SERVER_SOFTWARE no longer names nginx; WordPress needs a filter to offer permalinks without /index.php"),
        new(
            Backends(backend => backend is { Balance: BalanceAlgorithm.LeastBusy, Servers.Length: > 1 }),
            "least-busy no longer counts downloads, and with unequal weights gives no server more than twice its share"),
        new(
            Backends(backend => backend.Http.Route?.Target == RouteTarget.Servers),
            "after failed requests, the node fetches the health URL or / for the status; set health if / is expensive"),
        new(
            Frontends(frontend => frontend is { HasDefaultMaxConnections: true, Http.Sites.IsEmpty: false }),
            "the default maxconn of sites grows with the machine; maxconn = 10000 keeps the former limit"),
    ];

    private static bool HasRestoredGuard(SiteSettings site)
    {
        var patterns = site.Paths.Where(path => path.Pattern is not null).ToList();
        foreach (var (index, open) in patterns.Index())
        {
            if (patterns.Skip(index + 1).Any(later => (open.Lifts & later.Guards) != 0 && !open.ExemptFrom.Contains(later.Backend)))
                return true;
        }

        return false;
    }

    private bool HasFrontend(VipSettings vip) =>
        Services.Frontends.SelectMany(ServiceMap.Of(Services).VipsOf).Any(used => used.Name == vip.Name);
}
