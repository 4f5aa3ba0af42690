using System.Buffers.Binary;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>
/// The format of <see cref="MailboxRules.Map"/>: entries of 9 bytes in the order of their hashes. Each has the big-endian hash of a user's
/// key or of <c>@DOMAIN</c>, and an index into <see cref="MailboxRules.MapHosts"/>. Rules that ignore the domain also have
/// <see cref="UserName.WithAnyDomain"/> for each user. No name leaves the node that has read the file.
/// </summary>
public static class UserMap
{
    /// <summary>The lines of the file. Bounds what nodes exchange, store and send to their workers to 3.6 MB.</summary>
    public const int MaxEntries = 200_000;

    public const int EntryLength = sizeof(ulong) + 1;

    public static ulong Hash(ReadOnlySpan<byte> key) => StableHash.Compute(key);

    /// <param name="hosts">By <see cref="Hash"/>; at most <see cref="MailboxRules.MaxHosts"/> different ones.</param>
    public static MailboxRules WithMap(this MailboxRules rules, IReadOnlyDictionary<ulong, string> hosts)
    {
        var names = hosts.Values.Distinct().Order(StringComparer.Ordinal).ToList();
        var map = new byte[hosts.Count * EntryLength];
        foreach (var (index, hash) in hosts.Keys.Order().Index())
        {
            var entry = map.AsSpan(index * EntryLength, EntryLength);
            BinaryPrimitives.WriteUInt64BigEndian(entry, hash);
            entry[^1] = (byte)names.BinarySearch(hosts[hash], StringComparer.Ordinal);
        }

        return rules with { MapHosts = [.. names], Map = map };
    }

    /// <summary>Returns the key's host, or null.</summary>
    public static string? Find(MailboxRules rules, ReadOnlySpan<byte> key) => Find(rules, Hash(key));

    /// <inheritdoc cref="Find(MailboxRules, ReadOnlySpan{byte})"/>
    public static string? Find(MailboxRules rules, ulong hash)
    {
        var low = 0;
        var high = (rules.Map.Length / EntryLength) - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var entry = rules.Map.AsSpan(middle * EntryLength, EntryLength);
            var found = BinaryPrimitives.ReadUInt64BigEndian(entry);
            if (found == hash)
                return rules.MapHosts[entry[^1]];
            if (found < hash)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return null;
    }

    /// <summary>True if a lookup cannot fail on the map.</summary>
    public static bool IsValid(MailboxRules rules) =>
        rules.Map.Length % EntryLength == 0
        && Enumerable.Range(1, rules.Map.Length / EntryLength).All(count => rules.Map[(count * EntryLength) - 1] < rules.MapHosts.Length);
}
