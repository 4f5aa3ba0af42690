using System.IO.Enumeration;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>What a <see cref="FolderSearch"/> has found. The texts are printable.</summary>
/// <param name="Links">The links that lead out of the folder.</param>
/// <param name="LinkSetting">The line that would allow them.</param>
/// <param name="PrivateFolders">The paths below the root of the folders whose .htaccess denies everyone.</param>
public sealed record FolderFindings(IReadOnlyList<string> Links, string LinkSetting, IReadOnlyList<string> PrivateFolders);

/// <summary>Searches a static folder for what another web server would treat differently, from the top level down.</summary>
/// <param name="isServed">Whether requests for a path below the root reach this folder. The path has a leading slash.</param>
/// <param name="isOpen">Whether they also do so without a guard.</param>
public sealed class FolderSearch(StaticFolder folder, Func<string, bool> isServed, Func<string, bool> isOpen)
{
    private const int MaxEntries = 20_000, MaxEntriesPerFolder = 2_000, MaxRulesLength = 64 * 1024;

    private readonly FileLookup _lookup = new(folder, "", IsFolder: true);
    private readonly Queue<string> _waiting = new([""]);
    private readonly HashSet<string> _linkedFolders = [];
    private readonly List<OutsideLink> _links = [];
    private readonly List<string> _privateFolders = [];

    /// <summary>Returns null if the disk has not responded in time.</summary>
    /// <param name="limit">After half of this time, the search ends with what it has found.</param>
    public FolderFindings? Run(TimeSpan limit)
    {
        var search = DiskThreads.RunAsync(() => Search(Environment.TickCount64 + (long)(limit.TotalMilliseconds / 2)));
        return search.Wait(limit) ? search.Result : null;
    }

    private FolderFindings Search(long deadline)
    {
        for (var count = 0; count < MaxEntries && Environment.TickCount64 < deadline && _waiting.TryDequeue(out var path);)
            count += Visit(path);
        return new FolderFindings(
            [.. _links.Select(link => PrintableText.From(link.Path)).Order(StringComparer.Ordinal)],
            PrintableText.From(OutsideLink.ToSetting(folder, _links)),
            [.. _privateFolders.Select(PrintableText.From).Order(StringComparer.Ordinal)]);
    }

    /// <summary>Returns the number of entries.</summary>
    private int Visit(string path)
    {
        var entries = List(folder.Root + path);
        if (HasRules(path) && isOpen($"{path}/") && ApacheRules.DenyEveryone(ReadRules(path)))
        {
            _privateFolders.Add(path);
            return entries.Count;
        }

        foreach (var (name, isFolder, isLink) in entries.Where(entry => entry.IsFolder || entry.IsLink))
        {
            var child = $"{path}/{name}";
            if (FileLookup.IsPublic(name) && isServed(isFolder ? $"{child}/" : child) && (!isLink || VisitLink(child)))
                _waiting.Enqueue(child);
        }

        return entries.Count;
    }

    /// <summary>Returns true if the link is followed, to a folder that no other link has led to.</summary>
    private bool VisitLink(string path) => Resolve(path, (walk, root, entry) =>
    {
        if (!entry.Status.IsFolder && _lookup.IsHidden(path, entry))
            return false;
        if (_lookup.IsInside(walk, root, entry))
            return entry.Status.IsFolder && !root.IsWithin(entry) && _linkedFolders.Add(entry.Path);
        _links.Add(OutsideLink.Find(walk, root, entry));
        return false;
    });

    private bool HasRules(string path) => File.Exists($"{folder.Root}{path}/.htaccess");

    private string ReadRules(string path) => Resolve($"{path}/.htaccess", (walk, _, entry) =>
    {
        using var file = entry.Status.IsRegular ? walk.OpenRead(entry) : null;
        var text = new byte[MaxRulesLength];
        return file is null ? null : Encoding.Latin1.GetString(text, 0, RandomAccess.Read(file, text, 0));
    }) ?? "";

    /// <summary>Finds a path with the rights that a request has. Returns the default value if that fails.</summary>
    /// <param name="use">Receives the walk, the root and the entry.</param>
    private T? Resolve<T>(string path, Func<PathWalk, PathEntry, PathEntry, T?> use)
    {
        if (FileAccount.Find(folder.User) is not { } account)
            return default;
        using var walk = new PathWalk(account, ThreadRights.CanSwitch);
        try
        {
            return walk.FindRoot(folder.Root) is { } root && walk.Find(root, path[1..]) is { } entry ? use(walk, root, entry) : default;
        }
        catch (IOException)
        {
            return default;
        }
    }

    private static List<(string Name, bool IsFolder, bool IsLink)> List(string path)
    {
        try
        {
            var entries = new FileSystemEnumerable<(string, bool, bool)>(
                path,
                (ref entry) => (entry.FileName.ToString(), entry.IsDirectory, entry.Attributes.HasFlag(FileAttributes.ReparsePoint)),
                new EnumerationOptions { AttributesToSkip = 0 });
            return [.. entries.Take(MaxEntriesPerFolder)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
