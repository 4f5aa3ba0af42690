namespace HaActors.Lab.Tests.Tools;

/// <summary>Generates commands for the lists and maps of <see cref="ListCommandTests"/>, of which some are invalid.</summary>
internal sealed class ListCommandGenerator
{
    public static readonly string[] Hosts = ["a.test", "b.test", "c.test", "d.test"];
    public static readonly string[] Paths = ["/a", "/ab", "/abc", "/b", "/c1"];

    // Each list with the keys that commands use.
    private static readonly (string Kind, string File, string[] Keys)[] Lists =
    [
        ("acl", "sources.lst", ["127.0.0.2", "127.0.0.3", "127.0.0.2/31", "127.0.0.5/30", "127.0.0.2/32", "::1", "no_address", "1.2.3"]),
        ("acl", "real.lst", ["10.0.0.3", "10.0.0.4/31", "10.0.0.6"]),
        ("acl", "hosts.lst", ["c.test", "D.TEST", "e.test"]),
        ("acl", "empty.lst", ["/abc", "/b"]),
        ("acl", "patterns.lst", ["^/c[0-9]", "bc$"]),
        ("map", "routes.map", Hosts),
        ("map", "areas.map", Paths),
    ];

    private readonly Dictionary<string, int> _lastVersions = [];

    /// <summary>Returns a few commands for one list, as a script would send them.</summary>
    public IEnumerable<string> CreateRun(Random random)
    {
        var (kind, name, keys) = random.GetItems(Lists, 1)[0];
        var file = TwinProxies.PathOf(name);
        var replaces = random.Next(2) == 0;
        if (replaces)
            yield return Prepare(kind, file);
        for (var count = random.Next(1, 7); count > 0; count--)
            yield return Create(random, kind, file, keys);
        if (replaces && random.Next(4) > 0)
            yield return $"commit {kind} @{_lastVersions[file]} {file}";
    }

    private string Prepare(string kind, string file)
    {
        _lastVersions[file] = _lastVersions.GetValueOrDefault(file) + 1;
        return $"prepare {kind} {file}";
    }

    private string Create(Random random, string kind, string file, string[] keys)
    {
        var last = _lastVersions.GetValueOrDefault(file);
        var version = $"@{Math.Max(0, last + random.GetItems([0, 0, 0, 0, 0, -1, -2, 1], 1)[0])}";
        var key = random.GetItems(keys, 1)[0];
        var value = kind == "map" ? random.GetItems(["one", "two", "unknown"], 1)[0] : "";
        return random.Next(40) switch
        {
            < 10 => $"add {kind} {version} {file} {key} {value}",
            < 14 => $"add {kind} {file} {key} {value}",
            < 19 => $"del {kind} {file} {key}",
            < 22 when kind == "map" => $"set map {file} {key} {value}",
            < 24 when kind == "map" => $"add map {version} {file} <<\n{key} {value}\n{keys[0]} two\n",
            < 27 => $"get {kind} {file} {key}",
            27 => $"clear {kind} {file}{random.GetItems(["", ".missing"], 1)[0]}",
            28 => $"clear {kind} {version} {file}",
            29 => $"add {kind} {random.GetItems(["", version], 1)[0]} {file}",
            30 => Prepare(kind, file),
            31 => $"commit {kind} {random.GetItems([file, version, $"{version} {file}.missing"], 1)[0]}",
            < 34 => $"commit {kind} {version} {file}",
            < 37 => $"show {kind} {version} {file}",
            37 => $"show {kind}",
            _ => $"show {kind} {file}",
        };
    }
}
