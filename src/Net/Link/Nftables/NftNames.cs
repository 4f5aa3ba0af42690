using System.Globalization;
using System.Text.RegularExpressions;

namespace HaActors.Net.Link.Nftables;

/// <summary>Turns the names in a script into those that the kernel gets. <see cref="Nft"/> applies it to every script.</summary>
internal static partial class NftNames
{
    private const string Prefix = "ha_";

    /// <summary>
    /// The kernel's name for a chain, set or map. Each version of nft reserves other words, but none with an underscore. A name that has
    /// one is unchanged, so sets that must survive an upgrade keep their names.
    /// </summary>
    public static string Of(string name) => name.Contains('_') ? name : Prefix + name;

    /// <summary>
    /// Applies <see cref="Of"/> to all chains, sets and maps, and replaces the interface that a rule sends to by an expression for its
    /// index. nft would list that interface by name, and then reject a saved rule set at boot, before the interface exists.
    /// </summary>
    /// <param name="findIndex">Returns the index of an interface, or null if it does not exist.</param>
    public static string Apply(string script, Func<string, int?> findIndex)
    {
        var indexes = new Dictionary<string, int?>();
        return Names().Replace(script, match =>
        {
            var lead = match.Groups["lead"].Value;
            if (match.Groups["name"] is { Success: true, Value: var name })
                return lead + Of(name);
            if (match.Groups["device"] is not { Success: true, Value: var device })
                return match.Value;
            if (!indexes.TryGetValue(device, out var index))
                indexes[device] = index = findIndex(device);
            return index is null ? match.Value : string.Create(CultureInfo.InvariantCulture, $"{lead}numgen random mod 1 offset {index}");
        });
    }

    // The alternatives: a command's object, a verdict's chain, a set in a rule (not a raw payload), an exit, and any other quoted text.
    [GeneratedRegex("""
        (?<lead>\b(add|insert|delete|flush|list)[ ](chain|rule|set|map|element)[ ](ip6?|inet|arp|netdev)[ ]\w+[ ])(?<name>\w+)
        | (?<lead>\b(goto|jump)[ ])(?<name>\w+)
        | (?<lead>@)(?!(ll|nh|th|ih),)(?<name>\w+)
        | (?<lead>\b(fwd|dup)[ ](ip6?[ ])?to[ ](\S+[ ]device[ ])?)"(?<device>[^"\n]+)"
        | "[^"\n]*"
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Names();
}
