using System.Text.RegularExpressions;
using HaActors.Host.Lists;
using HaActors.Host.Revisions;
using HaActors.Net.Files;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>Finds the list or map that a command names, and runs the command on the thread of the lists.</summary>
internal sealed partial class ListFinder(StatsSocketContext source, bool forMaps)
{
    private const string ReloadAdvice = "Change the file and reload.";

    public string Noun => forMaps ? "map" : "ACL";

    private string Unknown => $"Unknown {Noun} identifier. Please use #<id> or <file>.";

    public bool HasKind(RuntimeList list) => forMaps ? list.IsMap : list.Conditions.Count > 0;

    /// <summary>Returns an empty reply. Refuses a list whose change would have only a part of its effect.</summary>
    public Task<string> ChangeAsync(string name, Action<RuntimeLists, RuntimeList> change) => RunAsync(name, (lists, list) =>
    {
        // Some rules may read the file although others have a copy.
        RefuseCopied(list.Name);
        if (ListKeysOf(list.Name).FirstOrDefault(key => UnchangeableKeyPattern().IsMatch(key)) is { } other)
            throw new StatsSocketCommandException($"This file is also used by {other}, which the socket cannot change. {ReloadAdvice}");
        change(lists, list);
        return "";
    });

    public Task<T> RunAsync<T>(string name, Func<RuntimeLists, RuntimeList, T> job) => RunAsync(lists => job(lists, Find(lists, name)));

    public async Task<T> RunAsync<T>(Func<RuntimeLists, T> job)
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

    /// <summary>Drops a prepared version before any later command runs, also while the worker is silent.</summary>
    public void DropVersion(string name, int version) => _ = source.RequiredConsole.Lists?.RunAsync(lists =>
    {
        FindAll(lists, name).ForEach(list => list.Versions.Drop(version));
        return true;
    });

    [GeneratedRegex(@"^ha\.clients\.|^ha\.(?:sites|site-defaults|services)\b(?!.*\.acls\.).*\.(?:allow|deny)(?:\[\d+\])?\z")]
    private static partial Regex UnchangeableKeyPattern();

    /// <param name="name">#ID, a path, or the end of a path: the import makes relative paths absolute.</param>
    private static List<RuntimeList> FindAll(RuntimeLists lists, string name) =>
        [.. lists.All.Where(list => name == $"#{list.Id}" || IsPathOf(name, list.Name))];

    private static bool IsPathOf(string name, string path) =>
        path == name || (name[0] != '/' && path.EndsWith($"/{name.Replace("./", "", StringComparison.Ordinal)}", StringComparison.Ordinal));

    private RuntimeList Find(RuntimeLists lists, string name)
    {
        var found = FindAll(lists, name);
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
