namespace HaActors.Net.Model;

/// <summary>Converts between an address and the host part of HOST:PORT, where IPv6 has brackets (RFC 3986 section 3.2.2).</summary>
public static class HostText
{
    public static string WithBrackets(string host) => host.Contains(':') && host[0] != '[' ? $"[{host}]" : host;

    public static string WithoutBrackets(string host) => host.Trim('[', ']');

    /// <summary>Whether HOST:PORT is on the host with this address.</summary>
    public static bool IsOnHost(string endpoint, string host) => endpoint.StartsWith($"{WithBrackets(host)}:", StringComparison.Ordinal);
}
