using System.Collections.Immutable;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Config.Routing;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Lists;

/// <summary>
/// Derives what the worker needs for one configuration from the copies of its downloaded lists. It reads each copy once, so all uses have
/// the same version. Not thread-safe.
/// </summary>
internal sealed class DownloadedFiles
{
    // RFC 1918, RFC 6598, RFC 4193, and the loopback and link-local networks.
    private static readonly IPNetwork[] Private = Array.ConvertAll(
        "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 fc00::/7 127.0.0.0/8 ::1/128 169.254.0.0/16 fe80::/10".Split(' '),
        text => IPNetwork.Parse(text));

    // It includes the mapped form of IPv4.
    private static readonly byte[] Everybody = "::/0"u8.ToArray();

    private readonly Dictionary<string, (ListDownload List, byte[]? Copy)> _sources = [];
    private readonly Dictionary<string, Derived> _files = [];
    private readonly List<IPNetwork> _spared = [];
    private readonly IPAddress[] _nodes = [];
    private Dictionary<string, Derived> _earlier;

    /// <param name="earlier">Supplies the files whose inputs have not changed.</param>
    public DownloadedFiles(ProxyConfiguration configuration, ListOptions options, DownloadedFiles? earlier)
    {
        _earlier = earlier?._files ?? [];
        if (configuration.Downloads.IsEmpty)
            return;
        foreach (var list in configuration.Downloads)
        {
            var copy = options.ReadCopy(list);
            foreach (var source in list.Sources)
                _sources[source] = (list, copy);
        }

        _nodes = [.. options.ListNodes()];
        // Trusting every peer's headers does not make every client a proxy.
        var clients = configuration.Clients;
        var proxies = Add(clients.TrustedProxies, clients.TrustedDownloads).Where(each => each.PrefixLength > 0);
        _spared = [.. _nodes.Select(node => new IPNetwork(node, node.GetAddressBytes().Length * 8)), .. proxies];
    }

    /// <summary>Returns the first word of each line.</summary>
    public static byte[] ToKeys(byte[] lines) =>
        Encoding.UTF8.GetBytes(string.Join('\n', FileText.Decode(lines).Split('\n').Select(line => line.Trim().Split([' ', '\t'])[0])));

    /// <summary>True if a list has another copy by now, or the cluster has other nodes.</summary>
    public bool IsOutdated(ListOptions options) => _sources.Count > 0
        && (_sources.Values.Any(source => options.ReadCopy(source.List) != source.Copy) || !options.ListNodes().SequenceEqual(_nodes));

    /// <summary>Returns the content of a source or of a <see cref="ListUse.File"/>, and null for any other file.</summary>
    public byte[]? Find(string file)
    {
        var name = file.Split(' ')[0];
        if (!_sources.TryGetValue(name, out var source))
            return null;
        if (file == ListUse.AbsenceOf(name).File)
            return source is { Copy: null, List.IsOptional: false } ? [1] : [];
        return source.List.Uses.FirstOrDefault(use => use.File == file) is { } found ? Read(found) : source.Copy ?? [];
    }

    /// <summary>Adds the downloaded networks to those lists of a configuration that are not conditions.</summary>
    public ProxyConfiguration Complete(ProxyConfiguration configuration)
    {
        if (_sources.Count == 0)
            return configuration;
        var clients = configuration.Clients;
        var frontends = configuration.Frontends.Select(each => each is { ProxySenders: { } senders, ProxySenderDownloads.IsEmpty: false }
            ? each with { ProxySenders = Add(senders, each.ProxySenderDownloads) }
            : each);
        var banned = from use in clients.BannedDownloads
                     select new BannedCopy(use.Title, ImmutableCollectionsMarshal.AsImmutableArray(Read(use)), IsAbsent(use));
        return configuration with
        {
            Frontends = [.. frontends],
            Clients = clients with
            {
                Allowed = Add(clients.Allowed, clients.AllowedDownloads),
                TrustedProxies = Add(clients.TrustedProxies, clients.TrustedDownloads),
                ProxyGroups = [.. clients.ProxyGroups.Select(each => each with { Networks = Add(each.Networks, each.Downloads) })],
                BannedCopies = [.. banned],
                AbsentProxies = clients.TrustedDownloads.FirstOrDefault(IsAbsent) is { } absent ? $"{absent.Title} has no copy" : null,
            },
        };
    }

    /// <summary>Frees the files of the previous configuration.</summary>
    public void ForgetEarlier() => _earlier = [];

    private static byte[] Derive(ListUse use, byte[]? copy, bool blocksAll, IPNetwork[] spared)
    {
        if (blocksAll && !use.HasAddresses)
            return DownloadedCondition.Encode(new HttpCondition.All([]));
        var lines = blocksAll ? Everybody : copy ?? [];
        if (use.ReadsKeys)
            lines = ToKeys(lines);
        if (spared.Length > 0)
            lines = NetworkLines.Subtract(lines, spared);
        return use.Form == ListForm.Networks
            ? lines
            : DownloadedCondition.Encode(DownloadedConditions.Parse(use, InputFile.SplitLines(use.Source, lines)));
    }

    private bool IsAbsent(ListUse use) => Find(ListUse.AbsenceOf(use.Source).File) is [_];

    private ImmutableArray<IPNetwork> Add(ImmutableArray<IPNetwork> written, ImmutableArray<ListUse> downloads) =>
        written.AddRange(downloads.SelectMany(use => NetworkLines.ToNetworks(Read(use))));

    private byte[] Read(ListUse use)
    {
        if (_files.TryGetValue(use.File, out var known))
            return known.Content;
        var (list, copy) = _sources[use.Source];
        var blocksAll = use.Blocks && copy is null && !list.IsOptional;
        IPNetwork[] spared = use is { Blocks: true, HasAddresses: true } ? [.. _spared, .. list.BlocksPrivate ? [] : Private] : [];
        known = _earlier.GetValueOrDefault(use.File);
        if (known is null || known.Copy != copy || known.BlocksAll != blocksAll || !known.Spared.SequenceEqual(spared))
            known = new Derived(copy, blocksAll, spared, Derive(use, copy, blocksAll, spared));
        _files[use.File] = known;
        return known.Content;
    }

    private sealed record Derived(byte[]? Copy, bool BlocksAll, IPNetwork[] Spared, byte[] Content);
}
