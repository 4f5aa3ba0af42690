using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Rollout;

/// <summary>Finds out whether a change adds a login or revokes access, which a rollback would undo. Pure.</summary>
internal sealed class Revocations(NodeConfiguration previous, NodeConfiguration next)
{
    private readonly SettingsComparer _comparer = new();
    private readonly NetworkCoverage _coverage = new();

    public bool Exist() => ListRoutes().Any(each => Narrows(each.Before, each.After))
        || ListFrontends().Any(each => AddsGuards(each) || ChangesClientAuth(each.Before.Tls, each.After.Tls))
        || ListClientAuthFiles(next).Except(ListClientAuthFiles(previous)).Any()
        || BansMore(previous.Clients, next.Clients);

    private static IEnumerable<HttpRule> ListRules(FrontendSettings frontend) =>
        frontend.ConnectionRules.Concat(frontend.Http?.Rules ?? []);

    // A path that only one side has is compared with the entry that encloses it on the other.
    private static BackendSettings? Find(ServiceMap map, SitePath path) =>
        path.Includes.Prepend(path.Backend).Select(map.FindBackend).FirstOrDefault(backend => backend is not null);

    private static bool LocksOut(UserList? before, UserList? after) =>
        after is not null && (before is null || before.Hashes.Any(user => after.Hashes.GetValueOrDefault(user.Key) != user.Value));

    // Names take precedence over one another, so any difference may demand a certificate of more clients.
    private static bool ChangesClientAuth(TlsBindSettings? before, TlsBindSettings? after)
    {
        var demands = ListDemands(after);
        return demands.Any(demand => demand.HasCa) && !demands.SetEquals(ListDemands(before));
    }

    // The paths are not compared, because a revision has its own copies of the files.
    private static HashSet<(string Name, bool HasCa, bool IsRequired, bool HasCrl)> ListDemands(TlsBindSettings? tls)
    {
        if (tls is null)
            return [];
        var demands = from entry in tls.ClientAuthByName.Add(new NamedClientAuth([""], tls.DefaultClientAuth))
                      from name in entry.Names
                      select (name, entry.Auth.CaFile is not null, entry.Auth.IsRequired, entry.Auth.CrlFile is not null);
        return [.. demands];
    }

    // A digest covers the content of the file, and its path as the operator wrote it.
    private static IEnumerable<KeyDigest> ListClientAuthFiles(NodeConfiguration settings) =>
        settings.Fingerprint?.Keys.Where(key => key.Path.Split('.')[^1] is "client-ca" or "client-crl") ?? [];

    // An allowed client is exempt from the banned networks.
    private bool BansMore(ClientLists before, ClientLists after) =>
        !(after.Banned.IsEmpty && after.BannedDownloads.IsEmpty)
        && !(_coverage.Covers(before.Banned, after.Banned) && NetworkCoverage.Covers(before.BannedDownloads, after.BannedDownloads)
            && _coverage.Covers(after.Allowed, before.Allowed) && NetworkCoverage.Covers(after.AllowedDownloads, before.AllowedDownloads));

    private IEnumerable<(HttpPoolSettings Before, HttpPoolSettings After)> ListRoutes()
    {
        var before = ServiceMap.Of(previous);
        var after = ServiceMap.Of(next);
        var paths = previous.Sites.Concat(next.Sites).SelectMany(site => site.Paths)
            .Select(path => (Find(before, path), Find(after, path)));
        return from pair in paths.Concat(previous.Backends.Select(backend => ((BackendSettings?)backend, after.FindBackend(backend.Name))))
               where pair is (not null, not null)
               select (pair.Item1!.Http, pair.Item2!.Http);
    }

    private IEnumerable<(FrontendSettings Before, FrontendSettings After)> ListFrontends() =>
        previous.Frontends.Join(next.Frontends, each => each.Name, each => each.Name, (before, after) => (before, after));

    private bool AddsGuards((FrontendSettings Before, FrontendSettings After) frontend) =>
        AddsGuards([.. ListRules(frontend.Before)], [.. ListRules(frontend.After)]);

    // A condition that differs may match more clients.
    private bool AddsGuards(IReadOnlyList<HttpRule> before, IReadOnlyList<HttpRule> after) =>
        after.Any(rule => rule.Action.Refuses && !before.Any(each => _comparer.AreEqual(each, rule)))
        || (after.Any(rule => rule.Action.Refuses)
            && before.Any(rule => rule.Action.Has(ActionTraits.Exempts) && !after.Any(each => _comparer.AreEqual(each, rule))));

    private bool AddsRefusal(HttpAction? before, HttpAction? after) => after is { Refuses: true } && !_comparer.AreEqual(before, after);

    private bool Narrows(HttpPoolSettings before, HttpPoolSettings after)
    {
        if (AddsGuards(before.Rules, after.Rules))
            return true;
        if (before.Route is not { } old || after.Route is not { } route)
            return false;
        if (LocksOut(old.Users, route.Users) || AddsRefusal(old.Login, route.Login) || AddsRefusal(old.Response, route.Response))
            return true;
        if (AddsRefusal(old.Token, route.Token))
            return true;
        if (route.Allowed is { } allowed && !_comparer.AreEqual(old.Allowed, allowed))
        {
            if (old.Allowed is null || !_coverage.Covers([allowed], [old.Allowed]))
                return true;
        }

        return !_comparer.AreEqual(old.Denied, route.Denied) && !_coverage.Covers(old.Denied, route.Denied);
    }
}
