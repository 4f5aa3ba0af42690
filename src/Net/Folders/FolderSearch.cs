using System.IO.Enumeration;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Folders;

/// <summary>What a <see cref="FolderSearch"/> has found. The texts about links are printable.</summary>
/// <param name="Links">The links that lead out of the folder.</param>
/// <param name="LinkSetting">The line that would allow them.</param>
/// <param name="AccessFiles">The folders with an .htaccess, outer ones first. The text is null if the file cannot be read.</param>
/// <param name="IsComplete">False if the folder was too large or too slow.</param>
public sealed record FolderFindings(
    IReadOnlyList<string> Links, string LinkSetting, IReadOnlyList<(string Folder, string? Text)> AccessFiles, bool IsComplete);

/// <summary>Searches a static folder for what another web server would treat differently, from the top level down.</summary>
/// <param name="isServed">Whether requests for a path below the root reach this folder. The path has a leading slash.</param>
public sealed class FolderSearch(StaticFolder folder, Func<string, bool> isServed)
{
    private const int MaxEntries = 50_000, MaxRulesLength = 256 * 1024;

    private readonly FileLookup _lookup = new(folder, "", IsFolder: true);
    private readonly Queue<string> _waiting = new([""]);
    private readonly HashSet<string> _linkedFolders = [];
    private readonly List<OutsideLink> _links = [];
    private readonly List<(string, string?)> _accessFiles = [];
    private long _deadline;
    private int _count;      // of folders and links

    /// <summary>True to leave out the links to files. Finding those costs a system call for each file.</summary>
    public bool SkipsFiles { get; init; }

    private bool MayContinue => _count < MaxEntries && Environment.TickCount64 < _deadline;

    /// <summary>Returns null if the disk has not responded in time.</summary>
    /// <param name="limit">After half of this time, the search ends with what it has found.</param>
    public FolderFindings? Run(TimeSpan limit)
    {
        var search = DiskThreads.RunAsync(() => Search(Environment.TickCount64 + (long)(limit.TotalMilliseconds / 2)));
        return search.Wait(limit) ? search.Result : null;
    }

    private FolderFindings Search(long deadline)
    {
        _deadline = deadline;
        while (MayContinue && _waiting.TryDequeue(out var path))
            Visit(path);
        return new FolderFindings(
            [.. _links.Select(link => PrintableText.From(link.Path)).Order(StringComparer.Ordinal)],
            PrintableText.From(OutsideLink.ToSetting(folder, _links)),
            _accessFiles,
            IsComplete: MayContinue);
    }

    private void Visit(string path)
    {
        if (File.Exists($"{folder.Root}{path}/.htaccess"))
            _accessFiles.Add((path, ReadRules(path)));
        foreach (var (name, isFolder, isLink) in List(folder.Root + path))
        {
            _count++;
            var child = $"{path}/{name}";
            if (HiddenNames.IsVisible(folder, name) && isServed(isFolder ? $"{child}/" : child) && (!isLink || VisitLink(child)))
                _waiting.Enqueue(child);
        }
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

    private string? ReadRules(string path) => Resolve($"{path}/.htaccess", (walk, _, entry) =>
    {
        using var file = entry.Status.IsRegular ? walk.OpenRead(entry) : null;
        if (file is null || entry.Status.Length > MaxRulesLength)
            return null;
        var text = new byte[entry.Status.Length];
        return Encoding.UTF8.GetString(text, 0, PathCalls.Read(file, text, 0)).TrimStart('\uFEFF');
    });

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

    private List<(string Name, bool IsFolder, bool IsLink)> List(string path)
    {
        try
        {
            var entries = new FileSystemEnumerable<(string Name, bool IsFolder, bool IsLink)>(
                path,
                (ref entry) => (entry.FileName.ToString(), entry.IsDirectory, entry.Attributes.HasFlag(FileAttributes.ReparsePoint)),
                new EnumerationOptions { AttributesToSkip = 0 })
            {
                ShouldIncludePredicate = (ref entry) => !SkipsFiles || entry.IsDirectory || !MayContinue,
            };
            return [.. entries.TakeWhile(_ => MayContinue).Where(entry => entry.IsFolder || entry.IsLink).Take(MaxEntries)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
