using HaActors.Host.Config;

namespace HaActors.Host.Import;

/// <summary>
/// Has the reader of configurations look at an import before anybody else does. What it would refuse is taken out and remarked on the line that
/// it came from, so that <c>haactors check</c> passes. Only files that this machine lacks stay: the import may be made on another one.
/// </summary>
internal static class ImportCheck
{
    // RFC 5737: an address for documentation, which no file has. The node's own settings are not the import's.
    private const string Node = "\nha.node { name = import, interface = import, address = 192.0.2.1 }\n";

    private static readonly string[] Files =
        ["certificates", "certificate", "client-ca", "client-crl", "client-auth", "ca-file", "crl-file", "error-files", "script-user"];

    /// <param name="root">What is written, with the block <c>ha</c>.</param>
    public static void Clean(HoconBlock root, Remarks remarks)
    {
        var guards = Guards(root);
        Remove(root, remarks);
        // What the rule was for is not to be open without it.
        foreach (var (name, count) in Guards(root).Where(each => each.Count < guards.FirstOrDefault(before => before.Name == each.Name).Count))
            Close(root.Block("ha").Block("frontends").Block(name));
    }

    /// <summary>How many rules of each frontend keep somebody out.</summary>
    private static (string Name, int Count)[] Guards(HoconBlock root) => !root.Block("ha").Has("frontends") ? [] :
    [
        .. from name in root.Block("ha").Block("frontends").Keys
           let rules = root.Block("ha").Block("frontends").Block(name).Items("rules")
           select (name, rules.Count(rule => rule.Value.StartsWith("deny", StringComparison.Ordinal) || rule.Value.StartsWith("return 4", StringComparison.Ordinal))),
    ];

    private static void Close(HoconBlock frontend) =>
        frontend.List("bind", frontend.Items("bind").Select(bind => $"127.0.0.1{bind.Value[bind.Value.LastIndexOf(':')..]}").Distinct());

    private static void Remove(HoconBlock root, Remarks remarks)
    {
        var missing = new HashSet<string>();
        // Whatever needs what is gone is the next round's error.
        while (Errors(root) is { Length: > 0 } errors)
        {
            var removed = 0;
            foreach (var error in errors)
            {
                if (root.Remove(error.Path.Split('.'), error.Value) is not { } gone)
                    continue;
                removed++;
                if (gone.At is not null)
                    remarks.Add(gone.At, $"{(missing.Contains(error.Path) ? $"without {error.Path}" : error.Text)}; {(error.Path == gone.Path ? "" : gone.Path + " is ")}left out");
                missing.Add(gone.Path);
            }

            if (removed == 0)
                return;
        }
    }

    /// <summary>Those of items first, and of a list from its end, so that a removed item does not move the next one.</summary>
    private static ConfigError[] Errors(HoconBlock root) =>
    [
        .. new HaConfigReader(Interfaces.None, "import").ReadText(root + Node).Errors
            .Where(error => error.Path.StartsWith("ha.", StringComparison.Ordinal) && !error.Path.Split('.', '[').Any(Files.Contains))
            .DistinctBy(error => error.Path)
            .Reverse()
            .OrderBy(error => !error.Path.EndsWith(']')),
    ];
}
