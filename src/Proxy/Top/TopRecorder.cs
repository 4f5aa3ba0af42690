using System.Net;
using System.Text;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Top;

/// <summary>
/// Counts one loop's requests by path and by client. The loop fills one pair of tables while a single reader empties the other, so neither
/// waits.
/// </summary>
internal sealed class TopRecorder
{
    private const int IPv6Length = 16, IPv6PrefixLength = 8;

    private Tables _active = new();
    private Tables _standby = new();
    private volatile bool _hasRequests;
    private volatile bool _isPublished;     // while true, the standby tables belong to the reader

    /// <summary>True if <see cref="Publish"/> has something to publish. May be read from any thread.</summary>
    public bool HasRequests => _hasRequests;

    /// <summary>Counts a request. Call it on the loop's thread.</summary>
    /// <param name="client">4 or 16 bytes.</param>
    public void Record(in TopKey path, ReadOnlySpan<byte> client, in TopCounts counts)
    {
        _hasRequests = true;
        _active.Paths.Add(path, counts);

        // As for limits, an IPv6 client is a /64, except in ::/8, which holds translated IPv4 clients.
        if (client is { Length: IPv6Length } and [not 0, ..])
            client = client[..IPv6PrefixLength];
        // The total has its own key, so that a client cannot hide by varying the host name.
        var key = new TopKey();
        key.Set([], client);
        _active.Clients.Add(key, counts);
        if (path.Host.IsEmpty)
            return;
        key.Set(path.Host, client);
        _active.Clients.Add(key, counts);
    }

    /// <summary>Passes the counts to the reader, unless it has not taken the previous ones yet. Call it on the loop's thread.</summary>
    public void Publish()
    {
        if (_isPublished)
            return;
        (_active, _standby) = (_standby, _active);
        _hasRequests = false;
        _isPublished = true;
    }

    /// <summary>Returns the published counts, once.</summary>
    public TopSample Take()
    {
        if (!_isPublished)
            return TopSample.Empty;
        var sample = new TopSample(
            [.. _standby.Paths.Drain().Select(each => new TopEntry(FormatHost(each.Key), FormatPath(each.Key), each.Counts))],
            [.. _standby.Clients.Drain().Select(each => new TopEntry(FormatHost(each.Key), FormatClient(each.Key), each.Counts))]);
        _isPublished = false;
        return sample;
    }

    private static string FormatHost(in TopKey key)
    {
        var host = key.Host;
        if (host.LastIndexOfAny(":]"u8) is > 0 and var last && host[last] == ':')
            host = host[..last];
        return Escape(host is [_, .., (byte)'.'] ? host[..^1] : host).ToLowerInvariant();
    }

    private static string FormatPath(in TopKey key) => Escape(key.Subject) + (key.Bytes.Length == TopKey.MaxLength ? "..." : "");

    private static string FormatClient(in TopKey key)
    {
        if (key.Subject.Length != IPv6PrefixLength)
            return new IPAddress(key.Subject).ToString();
        var network = new byte[IPv6Length];
        key.Subject.CopyTo(network);
        return $"{new IPAddress(network)}/64";
    }

    /// <summary>Percent-encodes everything but printable ASCII, so that a client's text cannot control a terminal.</summary>
    private static string Escape(ReadOnlySpan<byte> text) => text.ContainsAnyExceptInRange((byte)'!', (byte)'~')
        ? string.Concat(text.ToArray().Select(each => each is >= (byte)'!' and <= (byte)'~' ? $"{(char)each}" : $"%{each:X2}"))
        : Encoding.ASCII.GetString(text);

    private sealed class Tables
    {
        public TopTable Paths { get; } = new();

        public TopTable Clients { get; } = new();
    }
}
