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

    private readonly Dictionary<string, int> _lastVersions = [], _currentVersions = [];

    // The keys that may be in another version than the current one. HAProxy 2.6 deletes and sets them there too, unlike later versions.
    private readonly HashSet<(string File, int Version, string Key)> _prepared = [];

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
            yield return Commit(kind, file, _lastVersions[file]);
    }

    private string Prepare(string kind, string file)
    {
        _lastVersions[file] = _lastVersions.GetValueOrDefault(file) + 1;
        return $"prepare {kind} {file}";
    }

    private string Commit(string kind, string file, int version)
    {
        if (version > _currentVersions.GetValueOrDefault(file) && version <= _lastVersions.GetValueOrDefault(file))
        {
            _currentVersions[file] = version;
            _prepared.RemoveWhere(entry => entry.File == file && entry.Version <= version);
        }

        return $"commit {kind} @{version} {file}";
    }

    private string Create(Random random, string kind, string file, string[] keys)
    {
        var last = _lastVersions.GetValueOrDefault(file);
        var number = Math.Max(0, last + random.GetItems([0, 0, 0, 0, 0, -1, -2, 1], 1)[0]);
        var version = $"@{number}";
        var key = random.GetItems(keys, 1)[0];
        var value = kind == "map" ? random.GetItems(["one", "two", "unknown"], 1)[0] : "";
        var isPrepared = _prepared.Any(entry => entry.File == file && entry.Key == key);
        return random.Next(40) switch
        {
            < 10 => AddToVersion($"{key} {value}", key),
            < 14 => $"add {kind} {file} {key} {value}",
            < 19 when !isPrepared => $"del {kind} {file} {key}",
            < 22 when kind == "map" && !isPrepared => $"set map {file} {key} {value}",
            < 24 when kind == "map" => AddToVersion($"<<\n{key} {value}\n{keys[0]} two\n", key, keys[0]),
            < 27 => $"get {kind} {file} {key}",
            27 => $"clear {kind} {file}{random.GetItems(["", ".missing"], 1)[0]}",
            28 => $"clear {kind} {version} {file}",
            29 => $"add {kind} {random.GetItems(["", version], 1)[0]} {file}",
            30 => Prepare(kind, file),
            31 => $"commit {kind} {random.GetItems([file, version, $"{version} {file}.missing"], 1)[0]}",
            < 34 => Commit(kind, file, number),
            < 37 => $"show {kind} {version} {file}",
            37 => $"show {kind}",
            _ => $"show {kind} {file}",
        };

        string AddToVersion(string entries, params string[] added)
        {
            if (number != _currentVersions.GetValueOrDefault(file) && number <= last)
                _prepared.UnionWith(added.Select(each => (file, number, each)));
            return $"add {kind} {version} {file} {entries}";
        }
    }
}
