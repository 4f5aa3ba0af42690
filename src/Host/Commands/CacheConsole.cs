using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>Executes <c>cache purge</c>.</summary>
internal sealed partial class CacheConsole(NodeConsole console)
{
    private const int MaxLength = 8192;

    /// <summary>Purges on all nodes. Exactly one of the arguments selects the responses, and the others are empty.</summary>
    /// <param name="all">yes or no.</param>
    public Task<CommandResult> PurgeAsync(string url, string prefix, string site, string backend, string all) =>
        console.ExecuteAsync(async () =>
        {
            try
            {
                var purge = Select(url, prefix, site, console.Names.ResolveBackend(backend), all);
                if (console.Settings.Backends.All(known => known.Http.Cache is null))
                    return new CommandResult(false, "no backend has a cache; add cache { } to a site or a backend");
                var command = new CacheMessages.Purge([.. WithAliases(purge)]);
                return await console.ApplyChangeAsync("cache", command, $"purged {Describe(purge)}");
            }
            catch (FormatException e)
            {
                return new CommandResult(false, e.Message);
            }
        });

    /// <summary>Returns the host that a purge of this URL or site selects; empty for all hosts, or if the text is invalid.</summary>
    public static string FindHost(string url)
    {
        try
        {
            return ParseUrl("-url", url).Host;
        }
        catch (FormatException)
        {
            return "";
        }
    }

    private CachePurge Select(string url, string prefix, string site, string backend, string all)
    {
        if (all is not ("yes" or "no"))
            throw new FormatException($"-all {all}: must be yes or no");
        string[] given = [url, prefix, site, backend, all == "yes" ? all : ""];
        if (given.Count(value => value.Length > 0) != 1)
            throw new FormatException("give exactly one of a URL, -prefix, -site, -backend and -all");
        if (url.Length > 0)
            return url.AsSpan().ContainsAny('/', '?') ? ParseUrl("-url", url) : ParseSite(url);
        if (prefix.Length > 0)
            return ParseUrl("-prefix", prefix) with { IsPrefix = true };
        if (site.Length > 0)
            return ParseSite(site);
        if (backend.Length > 0 && !console.Settings.Backends.Any(known => known.Name == backend && known.Http.Cache is not null))
            throw new FormatException($"-backend {backend}: no such backend has a cache; haactors cache show lists those that do");
        return new CachePurge { Backend = backend };
    }

    /// <summary>A site and its aliases have the same pages. Each listed name, and each that matches a wildcard, may have its own.</summary>
    private IEnumerable<CachePurge> WithAliases(CachePurge purge)
    {
        var settings = console.Settings;
        if (settings.Sites.FirstOrDefault(site => site.Hosts.Contains(purge.Host)) is { } named)
            return named.Hosts.Select(host => purge with { Host = host });
        var hasOwnBackends = settings.Backends.Where(backend => backend.Http.Cache is not null).Select(backend => backend.Name)
            .Except(settings.Sites.SelectMany(site => site.Backends)).Any();
        var owner = console.FindListingSite(purge.Host) ?? new SiteIndex(settings.Sites).Find(purge.Host);
        if (hasOwnBackends || purge.Host is "" or ['*', ..] || owner is not null)
            return [purge];
        throw new FormatException($"{purge.Host}: no site has this name; haactors site show lists them");
    }

    // Uri would normalize the path, but the cache knows it as clients send it.
    private static CachePurge ParseUrl(string name, string url)
    {
        if (url.Length > MaxLength)
            throw new FormatException($"{name}: must have at most {MaxLength} characters");
        if (UrlPattern().Match(url) is not { Success: true } parts)
            throw new FormatException($"{name} {url}: must be a URL such as https://example.com/news, or a path for all hosts");
        var target = parts.Groups["target"].Value;
        if (target.EndsWith('*'))
            throw new FormatException($"{name} {url}: * is not a wildcard; use -prefix {url.TrimEnd('*')}, or %2A for the character");
        return new CachePurge
        {
            Host = ToAscii(name, url, parts.Groups["host"].Value),
            Target = target.StartsWith('/') ? target : $"/{target}",
        };
    }

    private static CachePurge ParseSite(string site) => ParseUrl("-site", site) is { Host.Length: > 0, Target: "/" } parsed
        ? parsed with { Target = "" }
        : throw new FormatException($"-site {site}: must be a host name or *.DOMAIN; use -prefix for a part of a site");

    private static string ToAscii(string name, string url, string host)
    {
        try
        {
            return host.Length == 0 || host.StartsWith('[') ? host : new IdnMapping().GetAscii(host).TrimEnd('.').ToLowerInvariant();
        }
        catch (ArgumentException)
        {
            throw new FormatException($"{name} {url}: {host} is not a host name");
        }
    }

    // Every account may read events, so they do not show what clients request.
    private static string Describe(CachePurge purge)
    {
        var hosts = purge.Host.Length == 0 ? "all hosts" : purge.Host;
        return purge switch
        {
            { Backend.Length: > 0 } => $"backend {purge.Backend}",
            { Target: "" } => hosts,
            { IsPrefix: true } => $"a prefix of {hosts}",
            _ => $"a URL of {hosts}",
        };
    }

    [GeneratedRegex(
        @"\A(?:(?:https?://)?(?<host>(?:\*\.)?[\w.-]+|\[[0-9a-f:.]+\])(?::[0-9]+)?|(?=/))(?<target>[/?][^#\p{Cc}]*)?(?:#.*)?\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex UrlPattern();
}
