using System.Text.RegularExpressions;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>A random site, and what the manual's rule of paths says about it. It shares no code with the product.</summary>
internal sealed class PathModel
{
    public static readonly string[] Urls =
        [.. from folder in new[] { "", "/a", "/a/b", "/a/b/c", "/d" } from name in new[] { "x", "x.js", "y.js" } select $"{folder}/{name}"];

    private static readonly string[] Paths = ["/a", "/a/b", "/a/b/c", "/d"];

    private static readonly (string Key, string Regex)[] Patterns =
        [("*.js", "[.]js$"), ("~/x", "/x"), ("/a/*/x.js", "^/a/[^/]*/x[.]js$"), ("~^/[ad]/", "^/[ad]/"), ("/a*", "^/a")];

    private static readonly (string Key, string[] Values)[] Keys =
    [
        ("to", ["@A", "@B"]), ("allow", ["[]", "[\"127.0.0.1\"]", "[\"192.0.2.1\"]"]), ("deny", ["[]", "[\"127.0.0.1\"]", "[\"::1\"]"]),
        ("password-file", ["\"\"", "\"@USERS\""]), ("headers.X-Out", ["1", "2", "3"]), ("request-headers.X-In", ["1", "2", "3"]),
        ("rules", ["[\"add-header X-Rule @NAME\"]"]), ("response-rules", ["[\"add-header X-Rule @NAME\"]"]),
        ("cache.enabled", ["on", "off"]), ("cache.default-max-age", ["0s", "1h"]), ("backend.max-body-size", ["1", "1MiB"]),
        ("timeout", ["1m", "2m"]), ("compress", ["on", "off"]), ("sticky", ["on", "off"]),
    ];

    // In the order in which they apply.
    private readonly List<Entry> _entries;

    public PathModel(Random random)
    {
        var patterns = Patterns.ToArray();
        random.Shuffle(patterns);
        _entries =
        [
            Create("", ""),
            .. Paths.Where(_ => random.Next(3) > 0).Select(path => Create(path, $"^{path}(/|$)")),
            .. patterns.Take(random.Next(5)).Select(pattern => Create(pattern.Key, pattern.Regex) with { IsPattern = true }),
        ];
        _entries[0].Keys.TryAdd("to", "@A");

        Entry Create(string key, string regex)
        {
            var keys = Keys.Where(_ => random.Next(4) == 0).ToDictionary(each => each.Key, each => random.GetItems(each.Values, 1)[0]);
            // It describes the servers beside it, so it does not follow a request to others.
            if (key != "" && keys.ContainsKey("to"))
                keys.Remove("sticky");
            // Only a path may have an empty guard.
            foreach (var guard in keys.Where(each => key == "" && each is { Key: not "deny", Value: "[]" or "\"\"" }).ToList())
                keys.Remove(guard.Key);
            return new Entry(key, regex, $"e{random.Next()}", keys);
        }
    }

    /// <summary>The site's block.</summary>
    public override string ToString()
    {
        var ordered = _entries.Skip(1).Where(entry => !entry.IsPattern).Concat(_entries.Where(entry => entry.IsPattern).Reverse());
        var paths = ordered.Select(entry => $"\"{entry.Key}\" {{ {Write(entry)} }}\n");
        return $"{{ {Write(_entries[0])}\npaths {{\n{string.Concat(paths)}}} }}";

        static string Write(Entry entry) =>
            string.Join(", ", entry.Keys.Select(key => $"{key.Key} = {key.Value}")).Replace("@NAME", entry.Name);
    }

    public string Last(string url, string key) => Setters(url, key).LastOrDefault()?.Keys[key] ?? "";

    public string Sum(string url, string key) => string.Join(',', Setters(url, key).Select(entry => entry.Name));

    /// <summary>The values of a guard that a request must pass.</summary>
    public List<string> Guards(string url, string key)
    {
        List<Entry> active = [];
        foreach (var entry in Setters(url, key))
        {
            var isEmpty = entry.Keys[key] is "[]" or "\"\"";
            if (isEmpty || key != "deny")
                active.RemoveAll(earlier => !entry.IsPattern || earlier.Key == "" || (isEmpty && LiesInside(entry, earlier)));
            if (!isEmpty)
                active.Add(entry);
        }

        return [.. active.Select(entry => entry.Keys[key])];
    }

    private static bool LiesInside(Entry inner, Entry outer) => inner.Key == "/a/*/x.js" && outer.Key is "*.js" or "/a*";

    private IEnumerable<Entry> Setters(string url, string key) =>
        _entries.Where(entry => entry.Keys.ContainsKey(key) && Regex.IsMatch(url, entry.Regex));

    private sealed record Entry(string Key, string Regex, string Name, Dictionary<string, string> Keys, bool IsPattern = false);
}
