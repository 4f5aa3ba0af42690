using System.Globalization;
using HaActors.Config;
using HaActors.Host.Lists;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// The commands for lists (<c>acl</c>) or for maps, with HAProxy's replies. All need the level admin, because a list can hold keys. The
/// replies are not logged, for the same reason.
/// </summary>
internal sealed class StatsSocketListCommands(StatsSocketContext source, bool forMaps)
{
    private const string MissingVersion = "Missing version number.";

    private readonly ListFinder _finder = new(source, forMaps);

    private string Keyword => forMaps ? "map" : "acl";

    private string MissingName => $"Missing {_finder.Noun} identifier.";

    public static IEnumerable<StatsSocketCommand> ListAll(StatsSocketContext source)
    {
        var (acl, map) = (new StatsSocketListCommands(source, forMaps: false), new StatsSocketListCommands(source, forMaps: true));
        return
        [
            Create("add acl [@<ver>] <acl> <pattern>", "add an entry to a list on this node", acl.AddAsync) with { Skip = acl.Drop },
            Create("add map [@<ver>] <map> <key> <val>", "add an entry to a map on this node", map.AddAsync) with { Skip = map.Drop },
            Create("clear acl [@<ver>] <acl>", "delete all entries of a list on this node", acl.ClearAsync),
            Create("clear map [@<ver>] <map>", "delete all entries of a map on this node", map.ClearAsync),
            Create("commit acl @<ver> <acl>", "replace a list on this node by a prepared version", acl.CommitAsync),
            Create("commit map @<ver> <map>", "replace a map on this node by a prepared version", map.CommitAsync),
            Create("del acl <acl> [<key>|#<ref>]", "delete entries of a list on this node", acl.DeleteAsync),
            Create("del map <map> [<key>|#<ref>]", "delete entries of a map on this node", map.DeleteAsync),
            Create("get map <map> <value>", "show the entry of a map that matches", map.GetAsync),
            Create("prepare acl <acl>", "begin a new version of a list", acl.PrepareAsync),
            Create("prepare map <map>", "begin a new version of a map", map.PrepareAsync),
            Create("set map <map> [<key>|#<ref>] <value>", "change a value of a map on this node", map.SetAsync),
            Create("show acl [[@<ver>] <acl>]", "list the list files, or the entries of one", acl.ShowAsync),
            Create("show map [[@<ver>] <map>]", "list the map files, or the entries of one", map.ShowAsync),
        ];

        static StatsSocketCommand Create(string usage, string meaning, Func<string[], StatsSocketSessionState, Task<string>> run) =>
            new(usage, meaning, PbmLevel.Admin, run) { IsStricterThanHaproxy = true };
    }

    // HAProxy reads a word that is not a number as version 0. A script whose "prepare" has failed would then change the live list.
    private static (int? Version, string[] Words) SplitVersion(string[] words)
    {
        if (words is not [['@', .. var digits], .. var rest])
            return (null, words);
        return TryParseVersion(digits, out var version)
            ? (version, rest)
            : throw new StatsSocketCommandException($"{MissingVersion} Write @ and the number that 'prepare' has returned.");
    }

    private static bool TryParseVersion(string digits, out int version) =>
        int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out version);

    private static List<ListSelection> Select(RuntimeList list, string key, string reply)
    {
        var found = ListSelection.Find(list, key);
        return found.Count > 0 ? found : throw new StatsSocketCommandException(reply);
    }

    private static List<(string Key, string Value)> ParsePattern(string[] words, List<string>? payload) =>
        words.Length >= 2 && payload is null
            ? [(words[1], "")]
            : throw new StatsSocketCommandException("'add acl' expects two parameters: ACL identifier and pattern.");

    private static List<(string Key, string Value)> ParsePairs(string[] words, List<string>? payload)
    {
        var pairs = (words, payload) switch
        {
            ([_, var key, var value, ..], null) => [(key, value)],
            ([_], { } lines) => lines.ConvertAll(ParsePair),
            _ => throw new StatsSocketCommandException(
                "'add map' expects three parameters (map identifier, key and value) or one parameter (map identifier) and a payload"),
        };
        return pairs.Find(pair => pair.Value.Length == 0).Key is { } incomplete
            ? throw new StatsSocketCommandException($"Missing value for key '{incomplete}'.")
            : pairs;
    }

    private static (string Key, string Value) ParsePair(string line)
    {
        var entry = MapEntry.Parse(line.Trim());
        return (entry.Key, entry.Value);
    }

    private async Task<string> ShowAsync(string[] arguments, StatsSocketSessionState session)
    {
        if (arguments.Length == 0)
        {
            return await _finder.RunAsync(
                lists => "# id (file) description\n" + string.Concat(lists.All.Where(_finder.HasKind).Select(Describe)));
        }

        var (version, words) = SplitVersion(arguments);
        var (number, entries) = await _finder.RunAsync(RequireName(words), (_, list) =>
        {
            var shown = version ?? list.Versions.Current;
            return (shown, list.FindEntries(shown)?.All.ToArray() ?? []);
        });
        return string.Concat(entries.Select(entry => $"{ListSelection.FormatReference(number, entry)} {entry.ToLine().Text}\n"));

        string Describe(RuntimeList list) => $"{list.Id} ({list.Name}) pattern loaded from file '{list.Name}' used by {Keyword}. "
            + $"curr_ver={list.Versions.Current} next_ver={list.Versions.Last} entry_cnt={list.Count}\n";
    }

    private Task<string> GetAsync(string[] words, StatsSocketSessionState session) => words.Length < 2
        ? throw new StatsSocketCommandException("Missing map identifier and/or key.")
        : _finder.RunAsync(words[0], (_, map) => MapLookup.Describe(map, words[1]));

    private async Task<string> AddAsync(string[] arguments, StatsSocketSessionState session)
    {
        var (version, words) = SplitVersion(arguments);
        // HAProxy rejects a single incomplete entry too, and commits the others. Any other refusal leaves the version incomplete.
        var isLoss = session.Payload is not null;
        try
        {
            var entries = forMaps ? ParsePairs(words, session.Payload) : ParsePattern(words, session.Payload);
            isLoss = true;
            return await _finder.ChangeAsync(words[0], (lists, list) =>
            {
                isLoss = false;
                Add(lists, list, version ?? list.Versions.Current, entries);
            });
        }
        catch (Exception) when (isLoss)
        {
            Drop(arguments);
            throw;
        }
    }

    private void Add(RuntimeLists lists, RuntimeList list, int version, List<(string Key, string Value)> entries)
    {
        if (version > list.Versions.Last)
            throw new StatsSocketCommandException($"Version number in the future, please use 'prepare {Keyword}' before.");
        if (!forMaps && list.Maps.Count > 0)
        {
            throw new StatsSocketCommandException(
                "This ACL is shared with a map containing samples. You must use the command 'add map' to add values.");
        }

        lists.Add(list, version, entries);
    }

    /// <summary>Drops the version of an <c>add</c> whose entries have not reached it.</summary>
    private void Drop(string[] arguments)
    {
        if (arguments is [['@', .. var digits], var name, ..] && TryParseVersion(digits, out var version))
            _finder.DropVersion(name, version);
    }

    private Task<string> SetAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length < 3)
            throw new StatsSocketCommandException("'set map' expects three parameters: map identifier, key and value.");
        var missing = words[1][0] == '#' ? "key or pattern not found." : "entry not found.";
        return _finder.ChangeAsync(words[0], (lists, map) =>
        {
            foreach (var (version, entries) in Select(map, words[1], missing))
            {
                if (version is null)
                    lists.SetValue(map, entries, words[2]);
                else
                    lists.SetValue(map, version, entries, words[2]);
            }
        });
    }

    private Task<string> DeleteAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length < 2)
            throw new StatsSocketCommandException($"This command expects two parameters: {_finder.Noun} identifier and key.");
        return _finder.ChangeAsync(words[0], (lists, list) =>
        {
            foreach (var (version, entries) in Select(list, words[1], "Key not found."))
            {
                if (version is null)
                    lists.Remove(list, entries);
                else
                    Array.ForEach(entries, entry => version.Entries.Remove(entry, new ListDelta()));
            }
        });
    }

    private Task<string> ClearAsync(string[] arguments, StatsSocketSessionState session)
    {
        var (version, words) = SplitVersion(arguments);
        return _finder.ChangeAsync(RequireName(words), (lists, list) => lists.Clear(list, version ?? list.Versions.Current));
    }

    private async Task<string> PrepareAsync(string[] words, StatsSocketSessionState session)
    {
        var version = 0;
        await _finder.ChangeAsync(RequireName(words), (lists, list) => version = lists.Prepare(list));
        return $"New version created: {version}\n";
    }

    private Task<string> CommitAsync(string[] arguments, StatsSocketSessionState session)
    {
        if (SplitVersion(arguments) is not ({ } version, var words))
            throw new StatsSocketCommandException(MissingVersion);
        return _finder.ChangeAsync(RequireName(words), (lists, list) => lists.Commit(list, version));
    }

    private string RequireName(string[] words) => words.Length > 0 ? words[0] : throw new StatsSocketCommandException(MissingName);
}
