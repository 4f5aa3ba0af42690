using System.Globalization;
using HaActors.Host.Lists;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The entries of one version of a list that <c>del</c> or <c>set</c> selects.</summary>
/// <param name="Version">Null for the current one.</param>
internal sealed record ListSelection(PreparedVersion? Version, ListEntry[] Entries)
{
    /// <summary>Returns the reference that <c>show</c> prints for an entry. Each version numbers its entries from 1.</summary>
    public static string FormatReference(int version, ListEntry entry) => $"0x{((long)version << 32) + entry.Id:x}";

    /// <summary>Finds the current entries with a key, as HAProxy 3.2 does, or the entry with a reference in any version.</summary>
    public static List<ListSelection> Find(RuntimeList list, string key)
    {
        var prepared = list.Versions.Prepared.Where(_ => key.StartsWith('#'));
        List<ListSelection> all =
        [
            new(Version: null, Find(list.Versions.Current, list.Entries, key)),
            .. prepared.Select(version => new ListSelection(version, Find(version.Number, version.Entries, key))),
        ];
        return all.FindAll(selection => selection.Entries.Length > 0);
    }

    private static ListEntry[] Find(int version, ListEntries entries, string key)
    {
        if (key is not ['#', .. var reference])
            return entries.Find(key);
        var digits = reference.StartsWith("0x", StringComparison.Ordinal) ? reference[2..] : reference;
        if (!long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) || number >> 32 != version)
            return [];
        return [.. entries.All.Where(entry => entry.Id == (int)number)];
    }
}
