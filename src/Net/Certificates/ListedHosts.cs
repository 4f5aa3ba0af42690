using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>A listed name of a site, as the proxy needs it.</summary>
/// <param name="Frontend">The site's frontend, which alone presents the certificate.</param>
/// <param name="Certificate">Null until one is issued.</param>
public sealed record ListedHost(string Name, string Site, string Frontend, TlsCertificate? Certificate);

/// <summary>
/// The listed names that a data plane serves. A change costs the same for any number of names. Lookups neither lock nor allocate. One
/// thread at a time may change it.
/// </summary>
public sealed class ListedHosts
{
    // RFC 1035 section 2.3.4.
    private const int MaxNameLength = 253;

    private readonly ConcurrentDictionary<string, ListedHost> _byName = new(StringComparer.OrdinalIgnoreCase);
    private volatile bool _isUsed;

    /// <summary>Raised on the caller's thread with the arguments of <see cref="Change"/>.</summary>
    public event Action<IReadOnlyCollection<ListedHost>, IReadOnlyCollection<string>>? Changed;

    public IEnumerable<ListedHost> All => _byName.Select(each => each.Value);

    public ListedHost? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Ignores case and trailing dots.</summary>
    public bool TryFind(ReadOnlySpan<byte> serverName, [NotNullWhen(true)] out ListedHost? host)
    {
        host = null;
        if (!_isUsed || serverName.TrimEnd((byte)'.') is not { Length: <= MaxNameLength } trimmed)
            return false;
        Span<char> name = stackalloc char[trimmed.Length];
        Encoding.Latin1.GetChars(trimmed, name);
        return _byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out host);
    }

    /// <param name="hosts">Those to add or replace.</param>
    public void Change(IReadOnlyCollection<ListedHost> hosts, IReadOnlyCollection<string> removed)
    {
        if (hosts.Count + removed.Count == 0)
            return;
        _isUsed = true;
        foreach (var host in hosts)
            _byName[host.Name] = host;
        foreach (var name in removed)
            _byName.TryRemove(name, out _);
        Changed?.Invoke(hosts, removed);
    }

    /// <summary>Removes all other names.</summary>
    public void Retain(IEnumerable<string> names) => Change([], [.. _byName.Keys.Except(names)]);
}
