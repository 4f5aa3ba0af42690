using System.Net;
using System.Net.Sockets;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Resolves the host names that HAProxy resolves once, at its start.</summary>
internal sealed class HostNameResolver(ImportWarnings warnings)
{
    // An ACL is translated for each rule that uses it, and all those rules must get the same address.
    private readonly Dictionary<string, IPAddress?> _addresses = [];

    /// <summary>Returns the first address of a name; null if it has none.</summary>
    public static IPAddress? TryResolve(string host, bool isV6)
    {
        try
        {
            return Uri.CheckHostName(host) == UriHostNameType.Dns
                ? Dns.GetHostAddresses(host, isV6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork).FirstOrDefault()
                : null;
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Replaces the name in a <c>src</c> pattern of the form <c>NAME[/MASK]</c> by its IPv4 address. Returns other patterns unchanged, and
    /// null if the name has no address.
    /// </summary>
    public string? TryResolveSource(string pattern, Statement at)
    {
        var host = pattern.Split('/')[0];
        if (Uri.CheckHostName(host) != UriHostNameType.Dns || !host.Any(char.IsAsciiLetter))
            return pattern;
        if (!_addresses.TryGetValue(host, out var address))
            _addresses[host] = address = TryResolve(host, isV6: false);
        if (address is null)
            return null;
        warnings.AddNeedsAction(at, $"src {host}", $"the name was resolved to {address}. Update the ACL if this address changes.");
        return $"{address}{pattern[host.Length..]}";
    }
}
