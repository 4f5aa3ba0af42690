using System.Text.RegularExpressions;

namespace HaActors.Net.Link.Nftables;

/// <summary>
/// Makes the tables of a script dormant, so that they see no packets, and renames them, so that a running node keeps its own. A dry run
/// would not do: the kernel checks only at the commit whether an expression is allowed at its hook.
/// </summary>
internal sealed partial class TrialTables
{
    private readonly string _prefix = $"{Nft.TablePrefix}trial{Random.Shared.Next()}_";

    /// <summary>The family and name of each table that a script may have added.</summary>
    public HashSet<string> Added { get; } = [];

    /// <param name="isOwned">True if the kernel can remove the tables when the process is killed.</param>
    public string Rewrite(string script, bool isOwned) =>
        AddTable().Replace(script.Replace($" {Nft.TablePrefix}", $" {_prefix}", StringComparison.Ordinal), match =>
        {
            Added.Add(match.Groups[1].Value);
            return $"add table {match.Groups[1].Value} {{ {(isOwned ? "flags owner; " : "")}flags dormant; }}";
        });

    [GeneratedRegex(@"add table (\w+ \w+)(?: \{ flags owner; \})?")]
    private static partial Regex AddTable();
}
