using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>Finds the environment variables in a shared text, which each node may lack or set differently.</summary>
internal static class TextVariables
{
    /// <summary>The values with which a text is read on this node. Null for a variable that is not set.</summary>
    public static Dictionary<string, string?> Read(ConfigText text) => ListNames(text).ToDictionary(
        name => name, name => text.Variables.TryGetValue(name, out var value) ? value : Environment.GetEnvironmentVariable(name));

    /// <summary>Returns the variables, except those that only local keys use.</summary>
    public static List<string> ListShared(ConfigText text, LocalKeys local)
    {
        var uses = (from assignment in text.Assignments
                    from path in Substitutions.FindPaths(assignment.ValueText)
                    select (Name: path[0], IsLocal: local.Contains([.. assignment.Path]))).ToLookup(use => use.Name, use => use.IsLocal);
        return [.. ListNames(text).Where(name => !uses[name].Any() || uses[name].Contains(false))];
    }

    /// <summary>Returns the variables that have another value in the second bundle.</summary>
    public static IEnumerable<string> ListChanged(ConfigBundle? before, ConfigBundle? after) =>
        from old in before?.Variables ?? []
        join next in after?.Variables ?? [] on old.Key equals next.Key
        where old.Value != next.Value
        select old.Key;

    /// <summary>Parses a bundle's text with other values for some of its variables. Null if it has no text, or that fails.</summary>
    public static ConfigObject? Evaluate(ConfigBundle bundle, IReadOnlyDictionary<string, string?> values)
    {
        if (bundle is not { Text: { } text, Variables: { } stored })
            return null;
        var errors = new List<ConfigError>();
        var root = ConfigTree.Parse(ConfigLoader.FromText("", text).WithVariables(Replace(stored, values)), errors);
        return errors.Count == 0 ? root : null;
    }

    public static Dictionary<string, string?> Replace(Dictionary<string, string?> stored, IReadOnlyDictionary<string, string?> values) =>
        stored.ToDictionary(each => each.Key, each => values.GetValueOrDefault(each.Key, each.Value));

    private static IEnumerable<string> ListNames(ConfigText text) =>
        text.Files.SelectMany(file => Substitutions.FindPaths(file.Text)).Where(path => path.Length == 1).Select(path => path[0])
            .Except(text.Assignments.SelectMany(assignment => assignment.Statement.Path.Take(1)));
}
