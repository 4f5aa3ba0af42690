using System.IO.Enumeration;
using HaActors.Net.Common;
using HaActors.Net.Htaccess;
using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>What a <see cref="FolderSearch"/> has found. The texts about links are printable.</summary>
/// <param name="Links">The links that lead out of the folder.</param>
/// <param name="LinkSetting">The line that would allow them.</param>
/// <param name="AccessFiles">The folders with an .htaccess, outer ones first.</param>
/// <param name="UploadedScripts">The paths of the scripts in folders named uploads.</param>
/// <param name="IsComplete">False if the folder was too large or too slow.</param>
internal sealed record FolderFindings(
    IReadOnlyList<string> Links, string LinkSetting, IReadOnlyList<(string Folder, HtaccessFile Content)> AccessFiles,
    IReadOnlyList<string> UploadedScripts, bool IsComplete);

/// <summary>Searches a static folder for what another web server would treat differently, from the top level down.</summary>
/// <param name="isServed">Whether requests for a path below the root reach this folder. The path has a leading slash.</param>
internal sealed class FolderSearch(StaticFolder folder, Func<string, bool> isServed)
{
    private readonly FileLookup _lookup = new(folder, "", IsFolder: true);
    private readonly Queue<(string Path, bool IsUpload)> _waiting = new([("", false)]);
    private readonly HashSet<string> _linkedFolders = [];
    private readonly List<OutsideLink> _links = [];
    private readonly List<(string, HtaccessFile)> _accessFiles = [];
    private readonly List<string> _uploadedScripts = [];
    private long _deadline;

    private bool MayContinue => Environment.TickCount64 < _deadline;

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
        while (MayContinue && _waiting.TryDequeue(out var next))
            Visit(next.Path, next.IsUpload);
        return new FolderFindings(
            [.. _links.Select(link => PrintableText.From(link.Path)).Order(StringComparer.Ordinal)],
            PrintableText.From(OutsideLink.ToSetting(folder, _links)),
            _accessFiles,
            [.. _uploadedScripts.Order(StringComparer.Ordinal)],
            IsComplete: MayContinue);
    }

    private void Visit(string path, bool isUpload)
    {
        if (Path.Exists($"{folder.Root}{path}/.htaccess")
            && Resolve($"{path}/", (walk, _, entry) => HtaccessReader.Read(walk, entry, out var _)) is { } file)
        {
            _accessFiles.Add((path, file));
        }

        foreach (var (name, isFolder, isLink) in List(folder.Root + path))
        {
            var child = $"{path}/{name}";
            var isScript = !isFolder && HiddenNames.IsScript(folder, child);
            if (!HiddenNames.IsVisible(folder, name) || !(isFolder || isLink || isUpload) || !isServed(isFolder ? $"{child}/" : child))
                continue;
            var isInUploads = isUpload || UploadFolders.AreNamedIn(name)
                || (isLink && (isFolder || isScript) && Resolve(child, (_, root, entry) => UploadFolders.Contain(root, entry)));
            if (isLink ? VisitLink(child) : isFolder)
                _waiting.Enqueue((child, isInUploads));
            if (isScript && isInUploads)
                _uploadedScripts.Add(child);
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
                new EnumerationOptions { AttributesToSkip = 0 });
            return [.. entries.TakeWhile(_ => MayContinue).Where(entry => entry.IsFolder || entry.IsLink || PhpFiles.IsScript(entry.Name))];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
