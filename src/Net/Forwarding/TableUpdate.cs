using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Net.Forwarding;

/// <summary>Replaces the rules of nftables tables and keeps the elements that packets have added to their named sets.</summary>
internal static partial class TableUpdate
{
    /// <summary>Derives a suffix for object names from an identity, so that an object has the same name in every script.</summary>
    public static string DeriveId(string identity) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 8);

    /// <summary>
    /// Rewrites a script that deletes and recreates tables. A table that has a set in both scripts is flushed instead, and its counters
    /// still restart at zero. Unused chains stay behind empty, because older kernels cannot delete a chain in the transaction that removes
    /// the verdict map that refers to it.
    /// </summary>
    /// <param name="active">The script that created the current tables.</param>
    public static string Rewrite(string active, string next)
    {
        var wanted = ListObjects(next).Where(item => item.Kind == "set").ToHashSet();
        foreach (var table in ListObjects(active).Distinct().GroupBy(item => item.Table).Where(table => table.Any(wanted.Contains)))
        {
            var deletions = table.Where(item => !wanted.Contains(item)).Select(item => $"delete {item.Kind} {table.Key} {item.Name}\n");
            next = next.Replace(
                $"delete table {table.Key}\n", $"flush table {table.Key}\n{string.Concat(deletions)}", StringComparison.Ordinal);
        }

        return next;
    }

    private static IEnumerable<(string Kind, string Table, string Name)> ListObjects(string script) =>
        Declaration().Matches(script).Select(match => (match.Groups[1].Value, match.Groups[2].Value, match.Groups[3].Value));

    [GeneratedRegex(@"^add (set|counter) (\w+ \w+) (\w+)", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
