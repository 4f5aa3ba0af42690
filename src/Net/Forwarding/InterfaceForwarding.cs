using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Native;

namespace HaActors.Net.Forwarding;

/// <summary>
/// Enables IPv4 forwarding per interface and does not change <c>net.ipv4.ip_forward</c>. If Docker, libvirt or the operator enables
/// ip_forward later, forwarding must stay on after this process exits. The changed interfaces are recorded as chain names in an empty
/// table, so that the next run can revert them after a crash. Not thread-safe.
/// </summary>
internal sealed partial class InterfaceForwarding(Nft nft)
{
    /// <summary>The table's name, in the inet family. It has no owner, because it must outlive this process.</summary>
    public const string Table = "haactors_forwarding_was_off";

    private readonly HashSet<string> _changed = [];
    private HashSet<string> _known = [];

    /// <summary>The items that the crash guard must revert.</summary>
    public IEnumerable<string> GuardItems => _changed.Count == 0 ? [] : [$"inet:{Table}", .. _changed.Select(name => $"forwarding:{name}")];

    public KernelState State => new(
        "IPv4 forwarding",
        () => IsOnGlobally || (_known.All(IsOn) && (_changed.Count == 0 || nft.HasTable("inet", Table))),
        Enable);

    public static bool IsOnGlobally => SystemSettings.Read("net/ipv4/ip_forward") != 0;

    /// <summary>Enables forwarding on every interface, unless it is on for the whole machine.</summary>
    /// <returns>Null on success, otherwise the error.</returns>
    public string? Enable() => Update(onlyNew: false);

    /// <summary>Enables forwarding on interfaces that have appeared, and detects whether another program has enabled it globally.</summary>
    public void Refresh() => _ = Update(onlyNew: true);

    /// <summary>Lists the interfaces on which another program or the operator has enabled forwarding.</summary>
    public IEnumerable<string> ListEnabledByOthers() => ListPresent().Where(IsOn).Except(_changed).Except(ListCopies());

    public void ForgetEarlierBoot() => BootMark.DeleteIfStale(nft, "inet", Table);

    /// <summary>Takes over the duty to restore the interfaces that an earlier run has changed.</summary>
    public void Inherit()
    {
        if (nft.TryRun($"list table inet {Table}", out var listing))
            _changed.UnionWith(ChainRegex().Matches(listing).Select(chain => Decode(chain.Groups[1].Value)));
    }

    /// <summary>
    /// Turns forwarding off where this run or a crashed earlier run enabled it, unless it has since been turned on globally.
    /// </summary>
    public void Restore()
    {
        Inherit();
        _known = [];
        try
        {
            foreach (var name in _changed.Count == 0 || IsOnGlobally ? [] : _changed.Union(ListCopies()))
                SystemSettings.Revert(PathOf(name), written: 1, original: 0);
            ClearSavedInterfaces();
        }
        catch (Exception e) when (e is IOException or LinuxException)
        {
            // No file descriptor is free. The table that lists the changed interfaces remains, so the next run can revert them.
        }
    }

    private string? Update(bool onlyNew)
    {
        try
        {
            var present = ListPresent().ToHashSet();
            string[] off = IsOnGlobally ? [] : [.. present.Where(name => !(onlyNew && _known.Contains(name)) && !IsOn(name))];
            _known = present;
            if (_changed.Count > 0 && IsOnGlobally)
                ClearSavedInterfaces();
            _changed.IntersectWith(present);
            _changed.UnionWith(off);
            if (_changed.Count > 0 && (off.Length > 0 || !onlyNew) && SaveChangedInterfaces() is { } error)
                return error;
            foreach (var name in off)
                SystemSettings.Write(PathOf(name), 1);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"IPv4 forwarding cannot be enabled: {e.Message} Set net.ipv4.ip_forward = 1.";
        }
    }

    /// <summary>The links of virtual MACs that have copied the setting from a changed interface.</summary>
    private IEnumerable<string> ListCopies() =>
        VirtualLinks.ListParents().Where(link => _changed.Contains(link.Parent)).Select(link => link.Name);

    private static IEnumerable<string> ListPresent() => Directory.EnumerateDirectories("/proc/sys/net/ipv4/conf")
        .Select(folder => Path.GetFileName(folder)).Except(["all", "default", "lo"]);

    private string? SaveChangedInterfaces()
    {
        var chains = _changed.Select(name => $"add chain inet {Table} if_{Convert.ToHexString(Encoding.UTF8.GetBytes(name))}\n");
        var script = $"add table inet {Table}\ndelete table inet {Table}\n{BootMark.AddTable("inet", Table)}{string.Concat(chains)}";
        return nft.Run(script);
    }

    private void ClearSavedInterfaces()
    {
        _changed.Clear();
        _ = nft.TryRun($"delete table inet {Table}\n", out _);
    }

    // A removed interface counts as enabled, because there is nothing to change.
    private static bool IsOn(string name) => !SystemSettings.Exists(PathOf(name)) || SystemSettings.Read(PathOf(name)) != 0;

    private static string Decode(string hex) => Encoding.UTF8.GetString(Convert.FromHexString(hex));

    private static string PathOf(string name) => $"net/ipv4/conf/{name}/forwarding";

    [GeneratedRegex(@"chain if_((?:[0-9A-F]{2})+)\b")]
    private static partial Regex ChainRegex();
}
