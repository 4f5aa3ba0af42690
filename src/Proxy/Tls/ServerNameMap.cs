using System.Text;

namespace HaActors.Proxy.Tls;

/// <summary>
/// Finds a value by TLS server name, ignoring case and trailing dots: an exact name first, then a wildcard. Lookups do not allocate.
/// </summary>
/// <param name="wildcardsSpanLabels">If false, the <c>*</c> of <c>*.domain</c> stands for one label, as in certificates.</param>
internal sealed class ServerNameMap<T>(bool wildcardsSpanLabels)
{
    // The maximum length of a DNS name (RFC 1035 section 2.3.4).
    private const int MaxNameLength = 255;

    private readonly Dictionary<string, T> _exact = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, T> _byDomain = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The first value for a name wins.</summary>
    public void Add(string name, T value) =>
        _ = name.StartsWith("*.", StringComparison.Ordinal)
            ? _byDomain.TryAdd(name[2..].TrimEnd('.'), value)
            : _exact.TryAdd(name.TrimEnd('.'), value);

    public bool TryFind(ReadOnlySpan<byte> serverName, out T value)
    {
        serverName = serverName.TrimEnd((byte)'.');
        // Truncate an overlong name at the start, so that it still matches its domain's wildcard.
        Span<char> name = stackalloc char[Math.Min(serverName.Length, MaxNameLength)];
        Encoding.Latin1.GetChars(serverName[^name.Length..], name);
        if (_exact.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out value!))
            return true;
        while (name.IndexOf('.') is >= 0 and var dot)
        {
            name = name[(dot + 1)..];
            if (_byDomain.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out value!))
                return true;
            if (!wildcardsSpanLabels)
                break;
        }

        return false;
    }
}
