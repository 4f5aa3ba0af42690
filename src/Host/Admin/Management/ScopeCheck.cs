using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Management;

/// <summary>Checks the arguments of a command against a limited token. Each method returns the reason for a refusal, or null.</summary>
internal sealed class ScopeCheck
{
    public const string OwnSites = "own-sites";

    private readonly TokenScope _scope;
    private readonly NodeConsole _console;
    private readonly ServiceMap _map;
    private readonly ImmutableHashSet<string> _own;

    public ScopeCheck(TokenScope scope, NodeConsole console)
    {
        _scope = scope;
        _console = console;
        _map = console.Names;
        _own = scope.FindBackends(_map);
    }

    /// <summary>For a backend, or a site with an optional path.</summary>
    public string? CheckBackend(string text) =>
        AreOwn(_map.SelectBackends(text)) ? null : Refuse($"{text} is not one of its sites, services or their backends");

    /// <summary>For the name or an alias of a site.</summary>
    public string? CheckSite(string text) =>
        _console.Settings.Sites.Any(site => site.Hosts.Contains(text.ToLowerInvariant()) && _own.Contains(site.Id))
            ? null
            : Refuse($"{text} is not one of its sites");

    /// <summary>For a filter, which selects everything if it is empty.</summary>
    public string? CheckFilter(string text) => text.Length == 0 || AreOwn(_map.SelectUsedBackends(text)) ? null : CheckBackend(text);

    /// <summary>For an address or a host, in all sites that use it.</summary>
    /// <param name="ownSites">yes if the command is meant to leave the other sites as they are.</param>
    public string? CheckAddress(string address, string ownSites)
    {
        var byOwn = _map.SelectAddress(address).ToLookup(each => _own.Contains(each.Backend), each => _map.TitleOf(each.Backend));
        if (!byOwn.Contains(true))
            return Refuse($"{address} is not one of their servers. Add a new one with lb add-server and the state drain");
        return byOwn.Contains(false) && ownSites != "yes"
            ? Refuse($"{address} also serves {NameList.Format(byOwn[false].Distinct())}. Nothing was changed. "
                + $"To change it only in the token's sites, set \"{OwnSites}\": true (--{OwnSites})")
            : null;
    }

    /// <summary>For the address of a new or moved server. It must not publish what another site guards, or the node itself.</summary>
    public string? CheckTarget(string address)
    {
        if (address == "configured" || _map.ServersAt(address).Any(each => _own.Contains(each.Backend)))
            return null;
        if (ServerEntry.TryParse(address) is not { } target || !IPAddress.TryParse(target.Host, out var host) || host.IsIPv4MappedToIPv6)
            return Refuse($"its new servers need an IP address and a port, which {address} is not");
        var foreign = new ForeignTargets(_console.Settings, _console.Loaded.Settings!, _own);
        return foreign.Describe(new IPEndPoint(host, target.Port)) is { } reason ? Refuse($"{address} {reason}") : null;
    }

    /// <summary>For <c>cache purge</c>, which accepts only one of the arguments.</summary>
    public string? CheckPurge(string url, string prefix, string site, string backend)
    {
        if (backend.Length > 0)
            return CheckBackend(backend);
        var host = CacheConsole.FindHost(url + prefix + site);
        var owner = _console.Settings.Sites.FirstOrDefault(each => each.Hosts.Contains(host))
            ?? _console.FindListingSite(host) ?? new SiteIndex(_console.Settings.Sites).Find(host);

        // A wildcard also covers the names below it, which can be sites of their own.
        var names = owner?.Hosts.Contains(host) == true ? owner.Hosts : [host];
        var purged = _console.Settings.Sites.Where(each => owner is not null
            && (each == owner || names.Any(name => name is ['*', ..] && each.Hosts.Any(other => IsBelow(other, name)))));
        return host.Length > 0 && AreOwn([.. purged.SelectMany(_map.BackendsOf)])
            ? null
            : Refuse("a purge must name one of their host names or backends, and cover no other site");
    }

    private static bool IsBelow(string host, string wildcard) => host.EndsWith(wildcard[1..], StringComparison.Ordinal);

    private bool AreOwn(IReadOnlyList<string> backends) => backends.Count > 0 && backends.All(_own.Contains);

    private string Refuse(string reason) => $"The {_scope}, and {reason}.";
}
