using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Actors.ListedNames;
using HaActors.Actors.Model;
using HaActors.Config.Sites;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Host.ListedNames;

/// <summary>A site's claim to a name.</summary>
/// <param name="List">Null if the site is gone or takes no listed names. The claim applies again if that changes.</param>
/// <param name="Since">When the name was added, in Unix milliseconds; 0 for a download.</param>
internal sealed record NameClaim(string Name, string Site, NameListSettings? List, string Source, long Since)
{
    /// <summary>Why the name yields, or null if it does not.</summary>
    public string? Conflict { get; init; }

    public bool IsDownloaded { get; init; }

    public bool IsServed => List is not null && Conflict is null;
}

/// <summary>A line of a list that is not a name.</summary>
internal sealed record InvalidLine(string Text, string Site, string Source);

/// <summary>Decides which site serves a listed name, by one configuration, its downloads and the current table. Thread-safe.</summary>
internal sealed class NameCatalog
{
    private readonly NameTable _table;
    private readonly Dictionary<string, NameListSettings> _listByHost;
    private readonly ILookup<string, NameClaim> _downloaded;
    private readonly Lazy<ReservedNames> _reserved;
    private readonly ConcurrentDictionary<string, (ListDownload List, byte[]? Content)> _copies = [];
    private readonly Func<ListDownload, byte[]?> _readCopy;

    /// <param name="readCopy">Returns the copy of a downloaded list, or null. It returns the same array until the copy changes.</param>
    public NameCatalog(NodeConfiguration settings, NameTable table, Func<ListDownload, byte[]?> readCopy)
    {
        Settings = settings;
        _table = table;
        _reserved = new(() => new ReservedNames(settings, Read));
        _readCopy = readCopy;
        var lists = settings.NameLists.Select(list => list with { Addresses = Complete(list.Addresses) }).ToList();
        _listByHost = lists.SelectMany(list => list.Site.Hosts, (list, host) => (host, list)).ToDictionary();
        List<NameClaim> claims = [];
        foreach (var (list, download) in lists.SelectMany(list => list.Downloads, (list, download) => (list, download)))
        {
            var parsed = HostNameText.ParseLines(InputFile.SplitLines(download.Title, Read(download.Source)).Select(line => line.Text));
            var claim = new NameClaim(Name: "", list.Site.Name, list, download.Title, Since: 0) { IsDownloaded = true };
            claims.AddRange(parsed.Names.Select(name => claim with { Name = name }));
            InvalidLines.AddRange(parsed.Invalid.Select(text => new InvalidLine(text, list.Site.Name, download.Title)));
        }

        _downloaded = claims.ToLookup(claim => claim.Name);
    }

    public NodeConfiguration Settings { get; }

    /// <summary>True once a download has another copy.</summary>
    public bool IsOutdated => _copies.Any(copy => _readCopy(copy.Value.List) != copy.Value.Content);

    /// <summary>Those of the downloads.</summary>
    public List<InvalidLine> InvalidLines { get; } = [];

    /// <summary>Every name that may have a claim.</summary>
    public IEnumerable<string> Names =>
        _table.Entries.Where(entry => !entry.IsRemoved).Select(entry => entry.Name).Union(_downloaded.Select(claims => claims.Key));

    /// <summary>Finds a site by its name or an alias, so a renamed site keeps its names while it has its old name as an alias.</summary>
    public NameListSettings? FindList(string site) => _listByHost.GetValueOrDefault(site);

    /// <summary>Returns the last change that a command or file has made to a site's name, or null.</summary>
    public ListedName? FindLatest(string site, string name) =>
        _table.Find(name).Where(entry => NameOf(entry.Site) == site).MaxBy(entry => entry.Stamp);

    /// <summary>The number of names that commands and files have listed for a site.</summary>
    public int CountNames(NameListSettings list) => _table.Entries.Count(entry => !entry.IsRemoved && list.Site.Hosts.Contains(entry.Site));

    public NameClaim? FindServed(string name) => FindClaims(name).Find(claim => claim.IsServed);

    /// <summary>Returns why a site cannot serve a name, or null if it can.</summary>
    public string? FindConflict(string site, string name) =>
        _reserved.Value.FindOwner(name) ?? (FindServed(name) is { } served && served.Site != site ? DescribeListed(served) : null);

    /// <summary>Returns one claim for each site. Downloads come first, and then the earliest.</summary>
    public List<NameClaim> FindClaims(string name)
    {
        var stored = from entry in _table.Find(name)
                     where !entry.IsRemoved && FindLatest(NameOf(entry.Site), name) == entry
                     orderby entry.Since, entry.Site
                     select new NameClaim(name, NameOf(entry.Site), FindList(entry.Site), entry.Source, entry.Since);
        var claims = _downloaded[name].Concat(stored).DistinctBy(claim => claim.Site).ToList();
        if (claims.Find(claim => claim.List is not null) is not { } first)
            return claims;
        var owner = _reserved.Value.FindOwner(name);
        return claims.ConvertAll(claim => claim with { Conflict = owner ?? (claim.Site == first.Site ? null : DescribeListed(first)) });
    }

    private static string DescribeListed(NameClaim claim) => $"site {claim.Site} has listed it first";

    private NetworkList Complete(NetworkList addresses) =>
        new([.. addresses.Parts, .. addresses.Downloads.Select(use => NetworkLines.ToNetworks(Read(use.Source)).ToImmutableArray())]);

    private byte[] Read(string source) => Settings.Downloads.FirstOrDefault(each => each.Sources.Contains(source)) is { } list
        ? _copies.GetOrAdd(source, _ => (list, _readCopy(list))).Content ?? []
        : [];

    private string NameOf(string site) => FindList(site)?.Site.Name ?? site;
}
