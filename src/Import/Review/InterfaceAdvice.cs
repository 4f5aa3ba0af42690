using System.Net;
using System.Net.Sockets;
using HaActors.Config.Values;

namespace HaActors.Import.Review;

/// <summary>Advises to bind the addresses of an interface in place of <c>bind … interface</c>. Removing it would open the port.</summary>
internal static class InterfaceAdvice
{
    public static Correction[] Describe(Statement bind, Interfaces interfaces)
    {
        var at = bind.Words.IndexOf("interface", 2);
        var name = bind[at + 1];
        IPAddress[] addresses =
            [.. interfaces.ByName.GetValueOrDefault(name, []).Select(prefix => prefix.Address).Where(each => !each.IsIPv6LinkLocal)];
        var endpoints = bind[1].Split(',').SelectMany(endpoint => Narrow(endpoint, addresses, bind.Words.Contains("v6only"))).Distinct();
        var line = ImportSecrets.Hide(["bind", string.Join(',', endpoints), .. bind.Words[2..at], .. bind.WordsFrom(at + 2)], ..);
        return
        [
            new($"Bind the interface's addresses instead. For {name}, replace this line in a copy of the file, and import that:", line),
            new("These addresses differ per node, so add those of every node to the frontend's bind."),
            new($"Linux also accepts packets for them on other interfaces. If neighbours there must not connect, admit only {name} in the "
                + "firewall."),
        ];
    }

    /// <summary>Replaces a wildcard by the addresses of its families, or by a placeholder if this machine has none.</summary>
    private static IEnumerable<string> Narrow(string endpoint, IPAddress[] addresses, bool isV6Only)
    {
        var colon = Math.Max(endpoint.LastIndexOf(':'), 0);
        var host = endpoint[..colon].Split('@')[^1];
        var hasIPv6 = host is "::" or "[::]" || endpoint.Split('@')[0] is "ipv6" or "tcp6";
        if (host is not ("" or "*" or "0.0.0.0" or "::" or "[::]"))
            return [endpoint];
        return addresses.Where(each => each.AddressFamily == AddressFamily.InterNetwork ? !(hasIPv6 && isV6Only) : hasIPv6)
            .Select(each => each.AddressFamily == AddressFamily.InterNetwork ? $"{each}" : $"[{each}]")
            .DefaultIfEmpty("ADDRESS").Select(each => each + endpoint[colon..]);
    }
}
