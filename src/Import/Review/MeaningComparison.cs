using System.Net;
using HaActors.Config;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using static HaActors.Import.Review.ConfigValues;

namespace HaActors.Import.Review;

/// <summary>
/// Compares what two configurations do. Names, the order of entries, and whether a value is written or inherited do not count. Neither
/// does what must differ between the machines of a pair.
/// </summary>
internal sealed class MeaningComparison
{
    private static readonly string[] Kinds = ["vips", "track", "frontends", "backends", "userlists"];

    // ACLs are compared within their rules. The other keys follow from the machine, or from its state and priority.
    private static readonly string[] IgnoredKeys =
        ["acls", "server-defaults", "interface", "handover-interface", "unicast-peers", "labels", "home", "preempt", "preempt-delay"];

    private static readonly string[] UnorderedKeys = ["bind", "addresses", "track", "requires", "users", "server-names"];

    private readonly ConfigObject _old;
    private readonly ConfigObject _new;
    private readonly Func<IPAddress, bool> _isOtherMachine;
    private readonly Dictionary<string, Dictionary<string, string>> _newNames;

    /// <param name="isOtherMachine">Selects the addresses on which the old machine cannot have listened.</param>
    public MeaningComparison(ConfigObject old, ConfigObject replacement, Func<IPAddress, bool> isOtherMachine)
    {
        _old = old;
        _new = replacement;
        _isOtherMachine = isOtherMachine;
        _newNames = Kinds.ToDictionary(kind => kind, kind => Pair(["ha", kind], ["ha", kind]));
    }

    /// <summary>True if both have a VIP or a frontend in common.</summary>
    public bool AreRelated => _newNames["vips"].Count + _newNames["frontends"].Count > 0;

    /// <summary>Returns the old counterpart of a new entry, or null.</summary>
    public ConfigObject? FindOldEntry(string kind, string name) => _newNames[kind].Where(pair => pair.Value == name)
        .Select(pair => _old.Find(["ha", kind, pair.Key]) as ConfigObject).FirstOrDefault();

    public List<Difference> FindDifferences() => [.. Kinds.SelectMany(kind => CompareEntries(["ha", kind], ["ha", kind]))];

    /// <summary>Maps old names to new ones: first those that agree in name and identity, then in identity, then in name.</summary>
    private Dictionary<string, string> Pair(string[] oldPath, string[] newPath)
    {
        Dictionary<string, string> pairs = [];
        HashSet<string> taken = [];
        PairBy(entry => $"{entry.Key} {IdentityOf(entry.Value)}");
        PairBy(entry => IdentityOf(entry.Value));
        PairBy(entry => entry.Key);
        return pairs;

        void PairBy(Func<KeyValuePair<string, ConfigValue>, string> identify)
        {
            var candidates = ((_new.Find(newPath) as ConfigObject)?.Fields ?? []).ToLookup(identify, entry => entry.Key);
            foreach (var entry in ((_old.Find(oldPath) as ConfigObject)?.Fields ?? []).Where(entry => !pairs.ContainsKey(entry.Key)))
            {
                if (candidates[identify(entry)].FirstOrDefault(taken.Add) is { } name)
                    pairs[entry.Key] = name;
            }
        }
    }

    private static string IdentityOf(ConfigValue value)
    {
        if (value is not ConfigObject entry)
            return "";
        string[] keys = ["addresses", "bind", "address", "type", "command", "process", "file", "users"];
        var servers = ((entry.Find("servers") as ConfigObject)?.Fields ?? []).Select(server => IdentityOf(server.Value));
        return string.Join(' ', keys.SelectMany(key => ItemsOf(entry.Find(key))).Concat(servers).Order(StringComparer.Ordinal));
    }

    private IEnumerable<Difference> CompareEntries(string[] oldPath, string[] newPath)
    {
        var pairs = Pair(oldPath, newPath);
        var (oldNames, newNames) = (KeysOf(_old.Find(oldPath)), KeysOf(_new.Find(newPath)));
        return
        [
            .. oldNames.Where(pairs.ContainsKey).SelectMany(name => CompareKeys([.. oldPath, name], [.. newPath, pairs[name]])),
            .. oldNames.Except(pairs.Keys).Select(name => new Difference([.. newPath, name], _old.Find([.. oldPath, name]), null)),
            .. newNames.Except(pairs.Values).Select(name => new Difference([.. newPath, name], null, _new.Find([.. newPath, name]))),
        ];
    }

    private IEnumerable<Difference> CompareKeys(string[] oldPath, string[] newPath) =>
        ListKeys(_old, oldPath).Union(ListKeys(_new, newPath)).Except(IgnoredKeys)
            .SelectMany(key => CompareValues([.. oldPath, key], [.. newPath, key]));

    /// <summary>The keys of a block, with those that it inherits from the configuration's own defaults.</summary>
    private static IEnumerable<string> ListKeys(ConfigObject root, string[] path)
    {
        var inherited = KeysOf(path switch
        {
            [_, var kind, _] => root.Find(["ha", $"{kind.TrimEnd('s')}-defaults"]),
            [_, _, _, "servers", _] => root.Find([.. path[..3], "server-defaults"]),
            _ => null,
        });
        if (path[1] == "frontends" && ItemsOf(root.Find([.. path, "mode"])) is not ["http"])
            inherited = inherited.Except(SharedSettings.HttpKeys);
        return KeysOf(root.Find(path)).Union(inherited);
    }

    private IEnumerable<Difference> CompareValues(string[] oldPath, string[] newPath)
    {
        var (before, after) = (_old.Find(oldPath), _new.Find(newPath));
        if (before is ConfigObject && after is ConfigObject)
            return newPath[^1] == "servers" ? CompareServers(oldPath, newPath) : CompareKeys(oldPath, newPath);
        if (before is ConfigObject || after is ConfigObject)
            return [new Difference(newPath, before, after)];

        before = Rewrite(_old, oldPath, item => Rename(oldPath, item));
        after = Rewrite(_new, newPath, item => item);
        if (Normalize(newPath[^1], before).SequenceEqual(Normalize(newPath[^1], after)))
            return [];
        return [new Difference(newPath, before, after) { Merged = newPath[^1] == "bind" ? MergeBinds(before, after) : null }];
    }

    /// <summary>All nodes share a frontend, so it must keep the addresses of the other machines, unless a wildcard covers them.</summary>
    private ConfigList? MergeBinds(ConfigValue? before, ConfigValue? after)
    {
        if ((before, after) is not (ConfigList old, ConfigList present))
            return null;
        var kept = present.Items.OfType<ConfigScalar>().Where(bind => IsBindOfOtherMachine(bind.Text)
            && !ItemsOf(old).Any(own => own == bind.Text || own == $"*:{IPEndPoint.Parse(bind.Text).Port}"));
        return old with { Items = [.. old.Items, .. kept] };
    }

    /// <summary>With <c>balance = first</c>, the order of the servers decides which one is used.</summary>
    private List<Difference> CompareServers(string[] oldPath, string[] newPath)
    {
        var differences = CompareEntries(oldPath, newPath).ToList();
        if (differences.Count > 0 || ItemsOf(ConfigDefaults.FindEffective(_new, [.. newPath[..^1], "balance"])?.Value) is not ["first"])
            return differences;
        var (before, after, pairs) = (_old.Find(oldPath), _new.Find(newPath), Pair(oldPath, newPath));
        return KeysOf(before).Select(name => pairs[name]).SequenceEqual(KeysOf(after)) ? [] : [new Difference(newPath, before, after)];
    }

    private IEnumerable<string> Normalize(string key, ConfigValue? value)
    {
        var items = ItemsOf(value).Where(item => item.Length > 0 && !(key == "bind" && IsBindOfOtherMachine(item)));
        if (key == "together")
            return items.Select(_ => key);
        if (UnorderedKeys.Contains(key))
            return items.Order(StringComparer.Ordinal);
        return value is ConfigScalar ? items.Select(NormalizeWord) : items;
    }

    private static string NormalizeWord(string text) => text switch
    {
        "on" or "yes" => "true",
        "off" or "no" => "false",
        [>= '0' and <= '9', .., 's' or 'm' or 'h' or 'd'] when ImportDurations.TryParse(text, 1) is { } duration => $"{duration}",
        _ => text,
    };

    private bool IsBindOfOtherMachine(string bind)
    {
        if (!IPEndPoint.TryParse(bind, out var endpoint) || endpoint.Address.Equals(IPAddress.IPv6Any))
            return false;
        var vips = KeysOf(_new.Find(["ha", "vips"])).SelectMany(name => ItemsOf(_new.Find(["ha", "vips", name, "addresses"]))).ToList();
        return vips.Count > 0 && !vips.Exists(vip => vip.Split('/')[0] == $"{endpoint.Address}")
            && !IPAddress.IsLoopback(endpoint.Address) && _isOtherMachine(endpoint.Address);
    }

    /// <summary>Makes an old value refer to backends and tracks by their new names.</summary>
    private string Rename(string[] path, string item)
    {
        var names = _newNames[path[1] == "vips" && path[^1] == "track" ? "track" : "backends"];
        var words = item.Split(' ');
        if (path[^1] is "backend" or "track" or "requires" or "server-names")
            words[^1] = names.GetValueOrDefault(words[^1], words[^1]);
        else if (words is ["use-backend", var backend, ..])
            words[1] = names.GetValueOrDefault(backend, backend);
        return string.Join(' ', words);
    }

    /// <summary>Returns the effective value, with the conditions of its rules written out.</summary>
    private static ConfigValue? Rewrite(ConfigObject root, string[] path, Func<string, string> rename)
    {
        var acls = root.Find([.. path[..3], "acls"]) as ConfigObject;
        return Convert(ConfigDefaults.FindEffective(root, path)?.Value);

        ConfigValue? Convert(ConfigValue? value) => value switch
        {
            ConfigList list => list with { Items = [.. list.Items.Select(item => Convert(item)!)] },
            ConfigScalar scalar => scalar with { Text = InlineAcls(rename(scalar.Text), path[^1], acls) },
            _ => value,
        };
    }

    private static string InlineAcls(string text, string key, ConfigObject? acls)
    {
        var isCondition = key is "if" or "monitor-fail";
        if (acls is null || !(isCondition || key.EndsWith("rules", StringComparison.Ordinal)))
            return text;

        var matches = RuleTokenizer.Scan(text);
        var words = Array.ConvertAll(matches, match => match.Value);
        var isInBraces = false;
        for (var i = isCondition ? 0 : RuleTokenizer.FindCondition(matches); i < words.Length; i++)
        {
            isInBraces = RuleTokenizer.OpensBrace(matches[i]) || (isInBraces && !RuleTokenizer.ClosesBrace(matches[i]));
            var name = words[i].Trim('(', ')', '!');
            var tests = ItemsOf(acls.Find(name)).Order(StringComparer.Ordinal).Select(test => $"{{ {test} }}").ToList();
            if (!isInBraces && tests.Count > 0)
                words[i] = words[i].Replace(name, tests is [var only] ? only : $"( {string.Join(" or ", tests)} )");
        }

        return string.Join(' ', words);
    }
}
