using System.Collections.Immutable;
using System.Runtime.InteropServices;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic.Limits;

/// <summary>Decides which clients are banned or exempt from limits, for all frontends and loops. Thread-safe.</summary>
public sealed class ClientGuard
{
    private volatile AddressLists _lists = new(ClientLists.None);

    public ClientLists Lists => _lists.Source;

    /// <summary>The temporary bans.</summary>
    public BanTable Bans { get; init; } = new();

    /// <summary>The ports on which frontends listen.</summary>
    public ImmutableHashSet<int> Ports { get; internal set; } = [];

    /// <summary>The UDP ports with HTTP/3.</summary>
    public ImmutableHashSet<int> QuicPorts { get; internal set; } = [];

    /// <summary>The frontends of mode kernel.</summary>
    public ImmutableArray<FrontendSettings> Forwarded { get; internal set; } = [];

    /// <summary>Applies the allow and ban lists.</summary>
    public void ApplyLists(ClientLists lists)
    {
        _lists = new AddressLists(lists);
        // Send all bans to the kernel again, because the allow list may have changed.
        Bans.RepublishAll();
    }

    /// <summary>True if the client is currently banned.</summary>
    /// <param name="address">4 or 16 bytes.</param>
    internal bool IsBanned(ReadOnlySpan<byte> address) =>
        (_lists.Banned.Contains(address) || Bans.Contains(address) || FindCopy(address, isAbsent: false) is not null)
        && !IsAllowed(address);

    /// <summary>Returns the title of a downloaded list that bans the client, or null.</summary>
    internal string? FindBanningList(ReadOnlySpan<byte> address) => FindCopy(address, isAbsent: false);

    /// <summary>Returns the title of a downloaded list that might ban the client, but has no copy. Otherwise null.</summary>
    internal string? FindAbsentList(ReadOnlySpan<byte> address) =>
        FindCopy(address, isAbsent: true) is { } title && !IsAllowed(address) ? title : null;

    /// <summary>True if a temporary ban ends the client's open connections to a frontend.</summary>
    internal bool Disconnects(ReadOnlySpan<byte> address, string frontend) => Bans.Contains(address, frontend) && !IsAllowed(address);

    /// <summary>True if the client is exempt from limits and bans.</summary>
    internal bool IsAllowed(ReadOnlySpan<byte> address) => _lists.Allowed.Contains(address);

    internal bool IsTrustedProxy(ReadOnlySpan<byte> address) => _lists.TrustedProxies.Contains(address);

    internal ProxyHeader[] ProxyHeaders => _lists.ProxyHeaders;

    /// <summary>Returns the header of a trusted proxy's group, or null if it belongs to none.</summary>
    internal ProxyHeader? FindProxyHeader(ReadOnlySpan<byte> address)
    {
        foreach (var header in ProxyHeaders)
        {
            if (header.Senders.Contains(address))
                return header;
        }

        return null;
    }

    private string? FindCopy(ReadOnlySpan<byte> address, bool isAbsent)
    {
        foreach (var (copy, networks) in _lists.Copies)
        {
            if (copy.IsAbsent == isAbsent && networks.Contains(address))
                return copy.Title;
        }

        return null;
    }

    private sealed class AddressLists(ClientLists source)
    {
        public ClientLists Source { get; } = source;

        public AddressRanges Allowed { get; } = new(source.Allowed.Concat(source.TrustedProxies));

        public AddressRanges TrustedProxies { get; } = new(source.TrustedProxies);

        public ProxyHeader[] ProxyHeaders { get; } = [.. source.ProxyGroups.Select(group => new ProxyHeader(group))];

        public AddressRanges Banned { get; } = AddressRanges.Of(source.Banned);

        public (BannedCopy Copy, AddressRanges Networks)[] Copies { get; } =
            [.. source.BannedCopies.Select(copy => (copy, NetworkLines.Compile(ImmutableCollectionsMarshal.AsArray(copy.Lines)!)))];
    }
}
