using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Lists;
using HaActors.Host.Revisions;
using HaActors.Net.Files;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// The commands for lists (<c>acl</c>) or for maps, with HAProxy's replies. All need the level admin, because a list can hold keys. The
/// replies are not logged, for the same reason.
/// </summary>
internal sealed partial class StatsSocketListCommands(StatsSocketContext source, bool forMaps)
{
    private const string ReloadAdvice = "Change the file and reload.";

    private string Noun => forMaps ? "map" : "ACL";

    private string Unknown => $"Unknown {Noun} identifier. Please use #<id> or <file>.";

    public static IEnumerable<StatsSocketCommand> ListAll(StatsSocketContext source)
    {
        var (acl, map) = (new StatsSocketListCommands(source, forMaps: false), new StatsSocketListCommands(source, forMaps: true));
        yield return new("add acl <acl> <pattern>", "add an entry to a list on this node", PbmLevel.Admin, acl.AddPatternAsync);
        yield return new("add map <map> <key> <value>", "add an entry to a map on this node", PbmLevel.Admin, map.AddPairsAsync);
        yield return new("clear acl <acl>", "delete all entries of a list on this node", PbmLevel.Admin, acl.ClearAsync);
        yield return new("clear map <map>", "delete all entries of a map on this node", PbmLevel.Admin, map.ClearAsync);
        yield return new("del acl <acl> [<key>|#<ref>]", "delete entries of a list on this node", PbmLevel.Admin, acl.DeleteAsync);
        yield return new("del map <map> [<key>|#<ref>]", "delete entries of a map on this node", PbmLevel.Admin, map.DeleteAsync);
        yield return new("get map <map> <value>", "show the entry of a map that matches", PbmLevel.Admin, map.GetAsync);
        yield return new("set map <map> [<key>|#<ref>] <value>", "change a value of a map on this node", PbmLevel.Admin, map.SetAsync);
        yield return new("show acl [<acl>]", "list the list files, or the entries of one", PbmLevel.Admin, acl.ShowAsync);
        yield return new("show map [<map>]", "list the map files, or the entries of one", PbmLevel.Admin, map.ShowAsync);
    }

    /// <summary>Returns the entries with a key, or the one with a reference that <c>show</c> has printed.</summary>
    private static ListEntry[] FindEntries(RuntimeList list, string key)
    {
        if (key is not ['#', .. var reference])
            return list.Entries.Find(key);
        var digits = reference.StartsWith("0x", StringComparison.Ordinal) ? reference[2..] : reference;
        return int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? [.. list.Entries.All.Where(entry => entry.Id == id)]
            : [];
    }

    private static ListEntry[] Require(ListEntry[] entries, string reply) =>
        entries.Length > 0 ? entries : throw new StatsSocketCommandException(reply);

    private static (string Key, string Value) ParsePair(string line)
    {
        var entry = MapEntry.Parse(line.Trim(), isLegacy: false);
        return (entry.Key, entry.Value);
    }

    [GeneratedRegex(@"^ha\.clients\.|^ha\.(?:sites|site-defaults|services)\b(?!.*\.acls\.).*\.(?:allow|deny)(?:\[\d+\])?\z")]
    private static partial Regex UnchangeableKeyPattern();

    private static bool IsPathOf(string name, string path) =>
        path == name || (name[0] != '/' && path.EndsWith($"/{name.Replace("./", "", StringComparison.Ordinal)}", StringComparison.Ordinal));

    private async Task<string> ShowAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length == 0)
            return await RunAsync(lists => "# id (file) description\n" + string.Concat(lists.All.Where(HasKind).Select(Describe)));
        var entries = await RunAsync(words[0], (_, list) => list.Entries.All.ToArray());
        return string.Concat(entries.Select(entry => $"0x{entry.Id:x} {entry.ToLine().Text}\n"));

        string Describe(RuntimeList list) => $"{list.Id} ({list.Name}) pattern loaded from file '{list.Name}' used by "
            + $"{(forMaps ? "map" : "acl")}. curr_ver=0 next_ver=0 entry_cnt={list.Count}\n";
    }

    private Task<string> GetAsync(string[] words, StatsSocketSessionState session) => words.Length < 2
        ? throw new StatsSocketCommandException("Missing map identifier and/or key.")
        : RunAsync(words[0], (_, map) => MapLookup.Describe(map, words[1]));

    private Task<string> AddPatternAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length < 2)
            throw new StatsSocketCommandException("'add acl' expects two parameters: ACL identifier and pattern.");
        return ChangeAsync(words[0], (lists, list) =>
        {
            if (list.Maps.Count > 0)
            {
                throw new StatsSocketCommandException(
                    "This ACL is shared with a map containing samples. You must use the command 'add map' to add values.");
            }

            lists.Add(list, [(words[1], "")]);
        });
    }

    private Task<string> AddPairsAsync(string[] words, StatsSocketSessionState session)
    {
        var pairs = (words, session.Payload) switch
        {
            ([_, var key, var value, ..], null) => [(key, value)],
            ([_], { } lines) => lines.ConvertAll(ParsePair),
            _ => throw new StatsSocketCommandException(
                "'add map' expects three parameters (map identifier, key and value) or one parameter (map identifier) and a payload"),
        };
        if (pairs.Find(pair => pair.Value.Length == 0).Key is { } incomplete)
            throw new StatsSocketCommandException($"Missing value for key '{incomplete}'.");
        return ChangeAsync(words[0], (lists, map) => lists.Add(map, pairs));
    }

    private Task<string> SetAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length < 3)
            throw new StatsSocketCommandException("'set map' expects three parameters: map identifier, key and value.");
        var missing = words[1][0] == '#' ? "key or pattern not found." : "entry not found.";
        return ChangeAsync(words[0], (lists, map) => lists.SetValue(map, Require(FindEntries(map, words[1]), missing), words[2]));
    }

    private Task<string> DeleteAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length < 2)
            throw new StatsSocketCommandException($"This command expects two parameters: {Noun} identifier and key.");
        return ChangeAsync(words[0], (lists, list) => lists.Remove(list, Require(FindEntries(list, words[1]), "Key not found.")));
    }

    private Task<string> ClearAsync(string[] words, StatsSocketSessionState session) => words.Length == 0
        ? throw new StatsSocketCommandException($"Missing {Noun} identifier.")
        : ChangeAsync(words[0], (lists, list) => lists.Clear(list));

    private bool HasKind(RuntimeList list) => forMaps ? list.IsMap : list.Conditions.Count > 0;

    private Task<string> ChangeAsync(string name, Action<RuntimeLists, RuntimeList> change) => RunAsync(name, (lists, list) =>
    {
        // Some rules may read the file although others have a copy. The change would then have only a part of its effect.
        RefuseCopied(list.Name);
        if (ListKeysOf(list.Name).FirstOrDefault(key => UnchangeableKeyPattern().IsMatch(key)) is { } other)
            throw new StatsSocketCommandException($"This file is also used by {other}, which the socket cannot change. {ReloadAdvice}");
        change(lists, list);
        return "";
    });

    private Task<T> RunAsync<T>(string name, Func<RuntimeLists, RuntimeList, T> job) => RunAsync(lists => job(lists, Find(lists, name)));

    private async Task<T> RunAsync<T>(Func<RuntimeLists, T> job)
    {
        var access = source.RequiredConsole.Lists ?? throw new StatsSocketCommandException(Unknown);
        try
        {
            return await source.RequiredWorker.AwaitAsync(() => access.RunAsync(job));
        }
        catch (Exception error) when (error is ListException or InputFileException or FormatException)
        {
            throw new StatsSocketCommandException(FileCopies.ShowOriginalPaths(error.Message));
        }
    }

    /// <param name="name">#ID, a path, or the end of only one path: the import makes relative paths absolute.</param>
    private RuntimeList Find(RuntimeLists lists, string name)
    {
        var found = lists.All.Where(list => name == $"#{list.Id}" || IsPathOf(name, list.Name)).ToList();
        if (found is [var only] && HasKind(only))
            return only;
        RefuseCopied(name);
        var key = ListKeysOf(name).FirstOrDefault();
        throw new StatsSocketCommandException(found.Count > 0 || key is null
            ? Unknown
            : $"{Unknown}\nOnly the files of conditions and maps can be changed here, not that of {key}. {ReloadAdvice}");
    }

    private IEnumerable<string> ListKeysOf(string name) =>
        from file in source.RequiredConsole.Loaded.Files where IsPathOf(name, FileCopies.ShowOriginalPaths(file.File)) select file.Key;

    private void RefuseCopied(string name)
    {
        if (source.RequiredConsole.Loaded.Settings!.Admin.CopiedLists.FirstOrDefault(path => IsPathOf(name, path)) is { } copied)
        {
            throw new StatsSocketCommandException($"The import has copied the entries of {copied} into rules, so the socket cannot "
                + "change them. Change the acls with haactors edit.");
        }
    }
}
