using System.Net;
using HaActors.Host.Lists;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary><c>get map</c>: finds the entry for a text, with one line for each way in which rules search the map.</summary>
internal static class MapLookup
{
    public static string Describe(RuntimeList map, string text) =>
        string.Concat(map.ListMatches().Select(match => Describe(map.Entries, match, text)));

    private static string Describe(ListEntries entries, HttpMatch? match, string text)
    {
        var (type, index, found) = match switch
        {
            HttpMatch.Exact => ("str", "tree", entries.Find(text).FirstOrDefault()),
            HttpMatch.Begin => ("beg", "tree", FindPrefix(entries, text)),
            HttpMatch.End => ("end", "list", entries.All.FirstOrDefault(entry => text.EndsWith(entry.Key, StringComparison.Ordinal))),
            HttpMatch.Address => ("ip", "tree", FindNetwork(entries, text)),
            _ => throw new StatsSocketCommandException("'get map' searches only whole texts, prefixes, suffixes and addresses."),
        };
        return found is null
            ? $"type={type}, case=sensitive, found=no\n"
            : $"type={type}, case=sensitive, found=yes, idx={index}, key=\"{found.Key}\", value=\"{found.Value}\", type=\"str\"\n";
    }

    private static ListEntry? FindPrefix(ListEntries entries, string text) =>
        entries.All.Where(entry => text.StartsWith(entry.Key, StringComparison.Ordinal)).MaxBy(entry => entry.Key.Length);

    private static ListEntry? FindNetwork(ListEntries entries, string text) => IPAddress.TryParse(text, out var address)
        ? entries.All.Where(entry => Networks.ParseListEntry(entry.Key)?.Contains(address) == true)
            .MaxBy(entry => Networks.ParseListEntry(entry.Key)!.Value.PrefixLength)
        : null;
}
