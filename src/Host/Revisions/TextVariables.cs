using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>Chooses the values of the environment variables in a shared text, which each node may lack or set differently.</summary>
internal static class TextVariables
{
    /// <summary>The values with which a text is read on this node. Null for a variable that is not set.</summary>
    public static Dictionary<string, string?> Read(ConfigText text) =>
        text.Files.SelectMany(file => Substitutions.FindPaths(file.Text)).Where(path => path.Length == 1).Select(path => path[0])
            .Except(text.Assignments.SelectMany(assignment => assignment.Statement.Path.Take(1)))
            .ToDictionary(name => name, name => text.Variables.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name));

    /// <summary>True if this node sets all variables of a text, and no listed revision had those values.</summary>
    public static bool AreNew(ConfigText text, RevisionStore store)
    {
        var own = Read(text);
        return own.Count > 0 && !own.ContainsValue(null)
            && store.History.Revisions.All(revision => own.Except(FindValues(store, revision) ?? []).Any());
    }

    /// <summary>
    /// An export takes this node's values, which is how a secret is replaced. It keeps the cluster's value if this node has none, or
    /// still has one that was replaced before the export.
    /// </summary>
    public static ConfigText Choose(ConfigText text, ExportedText export, RevisionStore store, Action<string> progress)
    {
        var own = Read(text);
        if (own.Count == 0)
            return text;
        if (FindValues(store, store.History.Head) is not { } cluster)
        {
            progress($"note: this node's values of {string.Join(", ", own.Keys)} replace the cluster's.");
            return text;
        }

        Dictionary<string, string?> kept = [];
        foreach (var (name, current) in cluster.Where(each => own.TryGetValue(each.Key, out var value) && value != each.Value))
        {
            var values = store.History.Revisions.Where(revision => revision.Number <= export.Number)
                .Select(revision => FindValues(store, revision)?.GetValueOrDefault(name)).ToList();
            var isOutdated = own[name] is null || values.TakeWhile(value => value != current).Contains(own[name]);
            if (isOutdated && current is not null && values.LastOrDefault() == current)
                kept[name] = current;
            progress(kept.ContainsKey(name)
                ? $"note: ${{{name}}} keeps the cluster's value, because this node has none or an earlier one. "
                    + "To use this node's, run haactors config apply with an export whose first line you have removed."
                : $"note: ${{{name}}} has another value on this node, which replaces the cluster's.");
        }

        return text.WithVariables(kept);
    }

    /// <summary>
    /// Returns null if the values are unknown. Releases before 0.8 do not store them, but they were this node's if the revision's text
    /// gives its settings here.
    /// </summary>
    private static Dictionary<string, string?>? FindValues(RevisionStore store, Revision revision)
    {
        var bundle = store.Versions.TryRead(revision.Bundle);
        if (bundle is not { Variables: null, Text: not null })
            return bundle?.Variables ?? [];
        var text = ConfigLoader.FromText("", bundle.Text);
        var own = Read(text);
        if (own.Count == 0)
            return own;
        var stored = ListSettings(bundle.ToOverlay("", _ => "").Written);
        return ConfigTree.Parse(text, []) is { } parsed && !ListSettings(parsed).Except(stored).Any() ? own : null;
    }

    private static IEnumerable<(string, string)> ListSettings(ConfigObject root) =>
        WrittenValue.FromTree(root).Where(value => value.Value != "{ }").Select(value => (value.Path, value.Value));
}
