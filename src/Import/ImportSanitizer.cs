using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Values;

namespace HaActors.Import;

/// <summary>
/// Validates the imported configuration. Anything invalid is removed, with a warning on its source line, so that <c>haactors check</c>
/// passes. References to missing files are kept, because the import may run on a different machine.
/// </summary>
internal static partial class ImportSanitizer
{
    // A dummy <c>ha.node</c> block, which validation needs because node settings are not imported. Its address is reserved for
    // documentation (RFC 5737), so it cannot collide with an imported address.
    public const string PlaceholderNode = "\nha.node { name = import, interface = import, address = 192.0.2.1 }\n";

    private static readonly string[] MachineSpecificKeys =
        ["certificates", "certificate", "client-ca", "client-crl", "client-auth", "ca-file", "crl-file", "error-files", "script-user"];

    private static readonly string[] GuardActions = ["deny", "reject", "basic-auth", "return", "redirect", "del-header", "use-backend"];

    // The source location used in warnings about a value that did not come from a single input line.
    private static readonly Statement WholeInput = new("import", 0, ["import"]);

    /// <param name="root">The output, which contains the <c>ha</c> block.</param>
    public static void RemoveInvalidSettings(HoconBlock root, ImportWarnings warnings)
    {
        var ha = root.GetOrAddBlock("ha");
        var guarded = GuardedSections(ha);
        var (missing, closed) = (new HashSet<string>(), new HashSet<(string Kind, string Name)>());

        // Repeat until the configuration is valid, because removing a setting can invalidate others that depend on it.
        while (FindErrors(root) is { Length: > 0 } errors)
        {
            var removed = new HashSet<string>();
            var weakened = new List<(string Kind, string Name, Statement Cause)>();
            foreach (var error in errors)
            {
                // Another error in a block that is already removed would remove the block's parent.
                var keys = error.Path.Split('.');
                if (Enumerable.Range(1, keys.Length).Any(length => removed.Contains(string.Join('.', keys[..length]))))
                    continue;
                if (root.Remove(keys, error.Value) is not var (path, at))
                    continue;
                removed.Add(path);
                if (error.Path == path && TryLowerToMaximum(root, keys, error, at ?? WholeInput, warnings))
                    continue;
                var text = error.Path == path ? "not imported." : $"{path} is not imported.";
                if (WeakenedSection(path, guarded) is { } section && closed.Add(section))
                {
                    weakened.Add((section.Kind, section.Name, at ?? WholeInput));
                    text += section.Kind == "frontends" ? $" {ClosedFrontend.Notice}" : $" ha.{section.Kind}.{section.Name} is closed.";
                }

                var subject = missing.Contains(error.Path) ? $"without {error.Path}" : error.Text.TrimEnd('.');
                warnings.AddChanged(at ?? WholeInput, subject, text, IsEssential(path) || WeakenedSection(path, guarded) is not null);
                missing.Add(path);
            }

            weakened.ForEach(section => DisableSection(ha, section.Kind, section.Name, section.Cause, warnings));
            if (removed.Count == 0)
                return;
        }
    }

    /// <summary>The largest valid count is closer to a larger one than the default is.</summary>
    private static bool TryLowerToMaximum(HoconBlock root, string[] keys, ConfigError error, Statement at, ImportWarnings warnings)
    {
        if (keys[^1] is not ("rise" or "fall" or "maxconn") || !long.TryParse(error.Value, out var value)
            || !long.TryParse(RangePattern().Match(error.Rule).Groups["max"].Value, out var max) || value <= max)
        {
            return false;
        }

        keys[..^1].Aggregate(root, (block, key) => block.GetOrAddBlock(key)).Set(keys[^1], $"{max}", at == WholeInput ? null : at);
        warnings.AddChanged(at, error.Text.TrimEnd('.'), $"imported as {max}.");
        return true;
    }

    [GeneratedRegex(@"^must be a whole number, \d+-(?<max>\d+)")]
    private static partial Regex RangePattern();

    /// <summary>Returns the frontends and backends with a rule that may restrict access.</summary>
    private static HashSet<(string Kind, string Name)> GuardedSections(HoconBlock ha) =>
    [
        .. from kind in ha.Keys.Intersect(["frontends", "backends"])
           from name in ha.GetOrAddBlock(kind).Keys
           let section = ha.GetOrAddBlock(kind).GetOrAddBlock(name)
           from rule in section.GetItems("rules").Concat(section.GetItems("connection-rules"))
           where GuardActions.Contains(rule.Value.Split(' ')[0])
           select (kind, name),
    ];

    /// <summary>
    /// Returns the frontend or backend that might admit more clients once the value at this path is removed; null if there is none.
    /// </summary>
    private static (string Kind, string Name)? WeakenedSection(string path, HashSet<(string, string)> guarded) =>
        path.Split('.', '[') switch
        {
            [_, var kind, var name, "acls" or "rules" or "connection-rules", ..] when guarded.Contains((kind, name)) => (kind, name),
            [_, ("frontends" or "backends") and var kind, var name, "tls" or "limits" or "server-names", ..] => (kind, name),
            [_, "admin", var name, "auth" or "viewers" or "level" or "mode", ..] => ("admin", name),
            _ => null,
        };

    private static bool IsEssential(string path) =>
        path.Split('[')[0].Split('.') is [_, "vips" or "track" or "frontends" or "backends" or "userlists", ..] keys
        && !TuningKeys.Covers(keys);

    private static void DisableSection(HoconBlock ha, string kind, string name, Statement cause, ImportWarnings warnings)
    {
        if (!ha.Has(kind) || !ha.GetOrAddBlock(kind).Has(name))
            return;
        var section = ha.GetOrAddBlock(kind).GetOrAddBlock(name);
        if (kind != "frontends")
            warnings.AddClosure(cause, new Closure($"ha.{kind}.{name} refuses every client", IsTotal: kind == "backends"));
        if (kind == "frontends")
            ClosedFrontend.Close(ha.GetOrAddBlock(kind), name, cause, warnings, isComplete: false);
        else if (kind == "admin")
            ha.Remove([kind, name], null);
        else if (section.Has("rules"))
            section.SetList("rules", section.GetItems("rules").Prepend(new HoconItem("deny 503", null)));
        else
            section.Set("disabled", "true");
    }

    /// <summary>
    /// Validates the configuration and returns its errors. Errors in list items come first, highest index first, so that removing one item
    /// does not shift the index in the next error.
    /// </summary>
    private static ConfigError[] FindErrors(HoconBlock root) =>
    [
        .. new HaConfigReader(Interfaces.None, "import").ReadText(root + PlaceholderNode).Errors
            .Where(error => error.Path.StartsWith("ha.", StringComparison.Ordinal) && !IsMachineSpecific(error.Path.Split('.', '[')))
            .DistinctBy(error => error.Path)
            .Reverse()
            .OrderBy(error => !error.Path.EndsWith(']')),
    ];

    // http3 is invalid only while the certificate is missing.
    private static bool IsMachineSpecific(string[] path) =>
        path is [.., "tls", "key"] or [_, "frontends", _, "http3"] || path.Any(MachineSpecificKeys.Contains);
}
