using System.Net;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Import;

/// <summary>Parses networks in imported files, which may use a netmask and have host bits set.</summary>
internal static class ImportNetworks
{
    /// <summary>Returns a network as ADDRESS/LENGTH and an address unchanged; null if the text is neither.</summary>
    public static string? TryNormalize(string text)
    {
        // HAProxy also accepts the short and octal forms of inet_aton.
        var parts = text.Split('/', 2);
        if (!IPAddress.TryParse(parts[0], out var address))
            return null;
        return parts.Length == 1 ? $"{address}" : Networks.ParseListEntry($"{address}/{parts[1]}")?.ToString();
    }
}
