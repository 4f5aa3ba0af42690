using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Writes the routes of sites as rules, for <c>haactors expand</c>. A node never reads this text.</summary>
internal sealed class SiteRuleText(List<Site> sites)
{
    private static readonly string[] ForwardingRules =
    [
        "del-header X-Forwarded-For", "del-header Forwarded", "del-header X-Forwarded-Port", "del-header X-Forwarded-Prefix",
        "set-header X-Forwarded-Host %[host]", "set-header X-Real-IP %[src]",
    ];

    /// <param name="root">The result of <see cref="SiteEntries.Add"/>.</param>
    public ConfigObject AddRules(ConfigObject root)
    {
        if (sites.Count == 0)
            return root;
        var ha = (ConfigObject)root.Find("ha")!;
        var backends = From((ConfigObject)ha.Find("backends")!);
        foreach (var route in sites.SelectMany(site => site.Routes))
            Edit(backends, route.Path.Backend, backend => AddRoute(backend, route));
        Edit(backends, SiteSettings.UnknownBackend, backend => Prepend(backend, "rules", ["deny 404"]));
        Edit(backends, SiteSettings.RedirectBackend, backend => Prepend(backend, "rules", ["redirect scheme https code 308"]));
        var frontends = From((ConfigObject)ha.Find("frontends")!);
        foreach (var name in sites.Select(site => site.Settings.Frontend).Append(SiteSettings.PlainFrontend).Distinct())
            Edit(frontends, name, frontend => AddSites(frontend, name));
        return From(root).Set("ha", From(ha).Set("frontends", frontends).Set("backends", backends)).Build();
    }

    private static void Edit(BlockBuilder block, string key, Func<ConfigObject, ConfigObject> edit)
    {
        if (block.Find(key) is ConfigObject entry)
            block.Set(key, edit(entry));
    }

    private static ConfigObject Prepend(ConfigObject entry, string key, IEnumerable<string> rules) =>
        From(entry).SetList(key, [.. rules.Select(rule => Derive(entry, rule)), .. SiteEntries.ItemsOf(entry.Find(key))]).Build();

    /// <summary>Makes a text one word of a rule.</summary>
    private static string Quote(string text) => $"'{text.Replace("'", "'\"'\"'")}'";

    private static ConfigObject AddRoute(ConfigObject backend, SiteRoute route)
    {
        var rules = SiteEntries.ItemsOf(backend.Find("rules")).ToList();
        rules.InsertRange(route.Settings.SiteRuleCount, WriteTarget(route.Settings).Select(rule => Derive(backend, rule)));
        var headers = route.Settings.Headers.Select(WriteHeader);
        return Prepend(Prepend(From(backend).SetList("rules", rules).Build(), "rules", WriteAccess(route)), "response-rules", headers);
    }

    private static string WriteHeader(RouteHeader header) => header.Value.Length == 0
        ? $"del-header {Quote(header.Name)}"
        : $"set-header {Quote(header.Name)} {Quote(header.Value.Replace("%", "%%"))}";

    private static IEnumerable<string> WriteAccess(SiteRoute route)
    {
        foreach (var denied in route.Settings.Denied.Where(list => !list.IsEmpty))
            yield return $"deny if {{ src {string.Join(' ', denied)} }}";
        if (route.Settings.Allowed is { } networks)
            yield return networks.IsEmpty ? "deny" : $"deny unless {{ src {string.Join(' ', networks.Select(each => $"'{each}'"))} }}";
        if (route.PasswordFile is { } file)
            yield return $"basic-auth {Quote(file.Text)}";
        if (route.Settings.Login is { } login)
        {
            var copied = login.Headers.IsEmpty ? "" : $" copy {string.Join(' ', login.Headers)}";
            yield return $"forward-auth {login.Backend} {Quote(login.Target.Text)}{copied}";
        }

        foreach (var rule in route.Settings.Target == RouteTarget.Servers ? ForwardingRules : [])
            yield return rule;
        if (route.Settings is { Target: RouteTarget.Servers, StrippedPrefix: [_, ..] prefix })
            yield return WriteHeader(new RouteHeader("X-Forwarded-Prefix", Patterns.PercentEncode(prefix)));
        foreach (var header in route.Settings.Target == RouteTarget.Servers ? route.Settings.RequestHeaders : [])
            yield return WriteHeader(header);
    }

    private static IEnumerable<string> WriteTarget(RouteSettings route)
    {
        if (route.StrippedPrefix.Length > 0)
            yield return $"replace-path {QuoteIfNeeded($"^{Regex.Escape(Patterns.PercentEncode(route.StrippedPrefix))}/?(.*)")} /\\1";
        if (route.Target == RouteTarget.None || route.IsInternal)
            yield return "deny 404";
        if (route.Response is HttpAction.Return reply)
            yield return $"return {reply.Status}{(reply.Body.Length == 0 ? "" : $" {Quote(reply.ContentType)} {Quote(reply.Body)}")}";
        if (route.Target == RouteTarget.Redirect)
            yield return $"redirect prefix {Quote(route.Location.TrimEnd('/').Replace("%", "%%"))} code 308";
    }

    private static string QuoteIfNeeded(string text) => text.AsSpan().ContainsAny("'\"{}") ? Quote(text) : text;

    /// <summary>Lower for a more specific name.</summary>
    private static int RankOf(string host) => host[0] == '*' ? -host.Length : int.MinValue;

    private static string MatchHosts(IEnumerable<string> hosts) =>
        hosts.Contains(SiteSettings.AnyHost) ? "{ src 0.0.0.0/0 ::/0 }" : $"{{ host {string.Join(' ', hosts)} }}";

    private static bool IsGuarded(SitePath path) => path.Guards != GuardKinds.None;

    private static IEnumerable<string> MatchPath(SitePath path)
    {
        var prefix = Patterns.PercentEncode(path.Prefix);
        if (path.Pattern is not null)
            yield return $" {{ path-reg {(IsGuarded(path) ? "-i " : "")}{Quote(path.Pattern)} }}";
        else if (prefix.Length > 0)
            yield return $" ( {{ path {QuoteIfNeeded(prefix)} }} or {{ path-beg {QuoteIfNeeded($"{prefix}/")} }} )";
        else
            yield return "";
        if (path is { Pattern: null, Prefix.Length: > 0 } && IsGuarded(path))
            yield return $" {{ path-reg -i {Quote($"^{Regex.Escape(prefix)[1..].Replace("/", "(;[^/]*)?/").Insert(0, "/")}([;/]|$)")} }}";
    }

    private ConfigObject AddSites(ConfigObject frontend, string name)
    {
        var limits = From((ConfigObject)frontend.Find("limits")!);
        var known = sites.FindAll(site => site.Settings.IsKnownTo(name));
        foreach (var (site, path) in known.SelectMany(site => site.Settings.Paths.Where(path => path.HasRateLimit), ValueTuple.Create))
        {
            var hosts = string.Join(" or ", site.Settings.HostNames.Select(host => MatchOnly(host, known)));
            var condition = path.Prefix.Length == 0 ? hosts : $"( {hosts} ){MatchPath(path).First()}";
            Edit(limits, path.Backend, limit => From(limit).Set("if", condition).Build());
        }

        return Prepend(From(frontend).Set("limits", limits).Build(), "rules", WriteRoutes(known, name));
    }

    private static IEnumerable<string> WriteRoutes(List<Site> known, string frontend)
    {
        var groups = from site in known
                     from hosts in site.Settings.HostNames.GroupBy(RankOf)
                     orderby hosts.Key
                     select (site, MatchHosts(hosts));
        foreach (var (site, hosts) in groups)
        {
            if (!site.Settings.IsServedBy(frontend))
            {
                yield return $"use-backend {SiteSettings.RedirectBackend} if {hosts}";
                continue;
            }

            var paths = site.Settings.Paths.ToDictionary(path => path.Backend);
            // One backend cannot add its guards to another, so a guarded pattern keeps its requests here.
            foreach (var path in site.Settings.Paths.Where(path => path.Role != PathRole.Merged)
                .Where(path => path.Role == PathRole.Target || path.Pattern is null || IsGuarded(path)))
            {
                foreach (var (backend, entries) in ListOverlaps(site, path))
                {
                    var conditions = entries.Select(entry => paths[entry]).Prepend(path).Select(each => MatchPath(each).First());
                    yield return $"use-backend {backend} if {hosts}{string.Concat(conditions)}";
                }

                foreach (var condition in MatchPath(path))
                    yield return $"use-backend {path.Backend} if {hosts}{condition}";
            }
        }
    }

    /// <summary>The backends that serve a path's requests if other entries match too, the most specific first.</summary>
    private static IEnumerable<(string Backend, string[] Entries)> ListOverlaps(Site site, SitePath path)
    {
        var children = site.Routes.Where(route => route.Parent == path.Backend).ToList();
        var several = children.Where(route => route.Sources.Length > 1).Reverse().OrderByDescending(route => route.Sources.Length);
        var patterns = children.Select(route => route.Path).Where(child => child is { Role: PathRole.Addition, Pattern: not null });
        var single = path.Merges.Reverse().Union(patterns.Select(child => new PathMerge(child.Backend, child.Backend)));
        return several.Select(route => (route.Path.Backend, route.Sources.ToArray()))
            .Concat(single.Select(merge => (merge.Backend, new[] { merge.Entry })));
    }

    // A wildcard does not count the requests for more specific names.
    private static string MatchOnly(string host, List<Site> known)
    {
        var covered = known.SelectMany(other => other.Settings.HostNames)
            .Where(other => host[0] == '*' && other != host && other.EndsWith(host[1..], StringComparison.Ordinal))
            .ToList();
        return covered.Count == 0 ? MatchHosts([host]) : $"( {MatchHosts([host])} and not {MatchHosts(covered)} )";
    }
}
