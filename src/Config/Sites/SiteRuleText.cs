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
        "del-header X-Forwarded-For", "del-header Forwarded", "del-header X-Forwarded-Port",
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
        Edit(frontends, SiteSettings.PlainFrontend, frontend => AddSites(frontend, isTls: false));
        Edit(frontends, SiteSettings.TlsFrontend, frontend => AddSites(frontend, isTls: true));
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
        var headers = route.Settings.Headers.Select(header => header.Value.Length == 0
            ? $"del-header {Quote(header.Name)}"
            : $"set-header {Quote(header.Name)} {Quote(header.Value.Replace("%", "%%"))}");
        return Prepend(Prepend(From(backend).SetList("rules", rules).Build(), "rules", WriteAccess(route)), "response-rules", headers);
    }

    private static IEnumerable<string> WriteAccess(SiteRoute route)
    {
        if (route.Settings.Allowed is { } networks)
            yield return networks.IsEmpty ? "deny" : $"deny unless {{ src {string.Join(' ', networks.Select(each => $"'{each}'"))} }}";
        if (route.PasswordFile is { } file)
            yield return $"basic-auth {Quote(file.Text)}";
        foreach (var rule in route.Settings.Target == RouteTarget.Servers ? ForwardingRules : [])
            yield return rule;
    }

    private static IEnumerable<string> WriteTarget(RouteSettings route)
    {
        if (route.StrippedPrefix.Length > 0)
            yield return $"replace-path {QuoteIfNeeded($"^{Regex.Escape(Patterns.PercentEncode(route.StrippedPrefix))}/?(.*)")} /\\1";
        if (route.Target == RouteTarget.None)
            yield return "deny 404";
        if (route.Target == RouteTarget.Redirect)
            yield return $"redirect prefix {Quote(route.Location.TrimEnd('/').Replace("%", "%%"))} code 308";
    }

    private static string QuoteIfNeeded(string text) => text.AsSpan().ContainsAny("'\"{}") ? Quote(text) : text;

    /// <summary>Lower for a more specific name.</summary>
    private static int RankOf(ConfigScalar host) => host.Text[0] == '*' ? -host.Text.Length : int.MinValue;

    private static string MatchHosts(IEnumerable<ConfigScalar> hosts) => $"{{ host {string.Join(' ', hosts.Select(host => host.Text))} }}";

    private static IEnumerable<string> MatchPath(SitePath path)
    {
        var prefix = Patterns.PercentEncode(path.Prefix);
        if (path.Pattern is not null)
            yield return $" {{ path-reg {(path.IsGuarded ? "-i " : "")}{Quote(path.Pattern)} }}";
        else if (prefix.Length > 0)
            yield return $" ( {{ path {QuoteIfNeeded(prefix)} }} or {{ path-beg {QuoteIfNeeded($"{prefix}/")} }} )";
        else
            yield return "";
        if (path is { IsGuarded: true, Pattern: null })
            yield return $" {{ path-reg -i {Quote($"^{Regex.Escape(prefix)[1..].Replace("/", "(;[^/]*)?/").Insert(0, "/")}([;/]|$)")} }}";
    }

    private ConfigObject AddSites(ConfigObject frontend, bool isTls)
    {
        var limits = From((ConfigObject)frontend.Find("limits")!);
        foreach (var site in sites.Where(site => site.RateLimit is not null))
            Edit(limits, site.Id, limit => From(limit).Set("if", string.Join(" or ", site.Hosts.Select(MatchOnly))).Build());
        return Prepend(From(frontend).Set("limits", limits).Build(), "rules", WriteRoutes(isTls));
    }

    private IEnumerable<string> WriteRoutes(bool isTls)
    {
        var groups = from site in sites
                     where site.UsesTls || !isTls
                     from hosts in site.Hosts.GroupBy(RankOf)
                     orderby hosts.Key
                     select (site, MatchHosts(hosts));
        foreach (var (site, hosts) in groups)
        {
            if (site.UsesTls != isTls)
            {
                yield return $"use-backend {SiteSettings.RedirectBackend} if {hosts}";
                continue;
            }

            foreach (var path in site.Routes.Select(route => route.Path))
            {
                foreach (var condition in MatchPath(path))
                    yield return $"use-backend {path.Backend} if {hosts}{condition}";
            }
        }
    }

    // A wildcard does not count the requests for more specific names.
    private string MatchOnly(ConfigScalar host)
    {
        var covered = sites.SelectMany(other => other.Hosts)
            .Where(other => host.Text[0] == '*' && other != host && other.Text.EndsWith(host.Text[1..], StringComparison.Ordinal))
            .ToList();
        return covered.Count == 0 ? MatchHosts([host]) : $"( {MatchHosts([host])} and not {MatchHosts(covered)} )";
    }
}
