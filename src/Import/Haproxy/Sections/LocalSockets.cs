using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Maps Unix sockets between two proxies of the file, such as a TLS terminator and its upstream, to loopback ports. If the file only binds
/// a socket or only connects to it, another program uses the other end.
/// </summary>
internal sealed class LocalSockets
{
    // The first loopback port that replaces a socket. It is below the ephemeral port range and rarely used.
    private const int FirstPort = 27_100;

    private readonly ImmutableArray<string> _pairedSockets;
    private readonly string _chroot;

    public LocalSockets(ImmutableArray<HaproxySection> sections)
    {
        var lines = sections.SelectMany(section => section.OwnLines).ToArray();
        _chroot = lines.LastOrDefault(line => line.Keyword == "chroot")?[1].TrimEnd('/') ?? "";
        var bound = lines.Where(line => line.Keyword == "bind").Select(line => ParseSocketName(line[1])).OfType<string>().ToHashSet();
        _pairedSockets =
        [
            .. lines.Where(line => line.Keyword == "server")
                .Select(line => ResolveServerSocket(line[2]))
                .OfType<string>()
                .Where(bound.Contains)
                .Distinct(),
        ];
    }

    /// <summary>True if the address is a Unix socket.</summary>
    public static bool IsSocket(string address) => ParseSocketName(address) is not null;

    /// <summary>
    /// Returns the loopback address that replaces a Unix socket in both its bind and its server line; null unless the file has both lines.
    /// </summary>
    public string? GetLoopbackAddress(string address) =>
        ParseSocketName(address) is { } name && _pairedSockets.IndexOf(name) is >= 0 and var index
            ? $"127.0.0.1:{FirstPort + index}"
            : null;

    /// <summary>Returns the imported address of a server's socket; null if it is not a socket or cannot be reached.</summary>
    public string? GetServerAddress(string address) =>
        ResolveServerSocket(address) is { } name ? GetLoopbackAddress(name) ?? (name.StartsWith('/') ? $"unix:{name}" : null) : null;

    /// <summary>
    /// Resolves a server's socket path against the chroot directory. HAProxy binds its sockets before it enters the chroot, but connects to
    /// servers from inside it.
    /// </summary>
    private string? ResolveServerSocket(string address) =>
        ParseSocketName(address) is ['/', ..] path ? _chroot + path : ParseSocketName(address);

    private static string? ParseSocketName(string address) =>
        address.StartsWith('/') ? address
        : address.Split('@', 2) is [("unix" or "abns" or "uxst" or "abnsz") and var kind, var path] ? kind.StartsWith('u') ? path : address
        : null;
}
