namespace HaActors.Import.Haproxy.Acls;

/// <summary>Formats the words of rules and ACLs.</summary>
internal static class RuleText
{
    /// <summary>Quotes a rule token if necessary. A token may consist of several quoted parts.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && !word.Any(c => c is ' ' or '\t' or '"' or '\'') ? word
        : !word.Contains('"') ? $"\"{word}\""
        : string.Join("'\"'", word.Split('"').Select(part => part.Length == 0 ? "" : $"\"{part}\""));
}
