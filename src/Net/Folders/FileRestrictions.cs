using HaActors.Net.Htaccess;
using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>
/// Finds what restricts the result of a lookup: the .htaccess files on the way to the requested path and to the file, and a folder of
/// uploads. Like Apache, it takes the folders that the path names, also if they are links. May block.
/// </summary>
/// <param name="Own">The file's path; null without a file, or outside an application.</param>
/// <param name="IsUpload">See <see cref="Verdict.IsUpload"/>.</param>
internal sealed record FileRestrictions(HtaccessTarget? Own, bool IsUpload)
{
    /// <summary>Returns null outside an application. Takes the entries that the walk has found already.</summary>
    /// <param name="relative">See <see cref="FileLookup.Relative"/>.</param>
    public static HtaccessTarget? Locate(PathWalk walk, PathEntry root, StaticFolder folder, string relative, bool hasFinalSlash)
    {
        if (folder.ApplicationRoot.Length == 0)
            return null;
        var levels = HtaccessReader.FindAtRoot(walk, folder, root);
        var start = folder.PathInApplication.Length;
        var at = root;
        foreach (var name in relative.AsSpan().Split('/'))
        {
            at = relative.Length == 0 ? root : walk.FindChild(at, relative.AsSpan(name));
            if (at is not { Status.IsFolder: true })
                return Create(folder, levels, relative, hasFinalSlash, name.End.Value, at is null ? TargetKind.Missing : TargetKind.File);
            if (relative.Length > 0 && HtaccessReader.Find(walk, folder, at) is { } file)
                levels = [.. levels, new HtaccessLevel(file, start + name.End.Value + 1)];
        }

        return Create(folder, levels, relative, hasFinalSlash, relative.Length, TargetKind.Folder);
    }

    /// <summary>Returns null if nothing restricts the target.</summary>
    public static Verdict? FindVerdict(StaticFolder folder, HtaccessTarget? target, bool isScript) =>
        target is null ? null : HtaccessEvaluator.Evaluate(target, isScript, name => HiddenNames.IsListed(folder, name));

    /// <param name="end">The end of the first name in the path that is no folder.</param>
    public static HtaccessTarget Create(
        StaticFolder folder, HtaccessLevel[] levels, string relative, bool hasFinalSlash, int end, TargetKind kind)
    {
        var own = hasFinalSlash && relative.Length > 0 ? $"{relative}/" : relative;
        var outer = folder.PathInApplication;
        var nameEnd = outer.Length + (kind == TargetKind.Folder ? own.Length : end);
        return new HtaccessTarget($"{folder.ApplicationRoot.TrimEnd('/')}/", levels, outer + own, nameEnd, kind, $"{folder.Url}/{own}");
    }

    /// <summary>Evaluates a lookup whose script is known, without a walk.</summary>
    /// <param name="match">One that <see cref="FileLookup.FindKnownScript"/> tries.</param>
    public Verdict? Evaluate(FileLookup lookup, FileMatch match)
    {
        if (Own is null or { Levels: [] } || match == FileMatch.File || lookup.Relative is not { } relative)
            return Evaluate(lookup.Folder, requested: null, isScript: true);
        var (end, kind) = match switch
        {
            FileMatch.Index => (relative.Length, TargetKind.Folder),
            FileMatch.Fallback when relative.Length == 0 => (0, TargetKind.Folder),
            FileMatch.Fallback => (relative.Split('/')[0].Length, TargetKind.Missing),
            _ => (lookup.NameOf(match).Length, TargetKind.File),
        };
        var maxLength = lookup.Folder.PathInApplication.Length + (match == FileMatch.Fallback ? 0 : end + 1);
        var levels = Array.FindAll(Own.Levels, level => level.Length <= maxLength);
        return Evaluate(lookup.Folder, Create(lookup.Folder, levels, relative, lookup.IsFolder, end, kind), isScript: true);
    }

    /// <param name="requested">Null if the request has the file's own path.</param>
    public Verdict? Evaluate(StaticFolder folder, HtaccessTarget? requested, bool isScript)
    {
        // The path info of a script makes no second request.
        var isSameFile = requested is { Kind: TargetKind.File } && requested.FileName == Own?.FileName;
        var target = Own is null || isSameFile ? requested : Own with { Previous = requested };
        var verdict = FindVerdict(folder, target, isScript);
        return IsUpload ? (verdict ?? new Verdict([])) with { IsUpload = true } : verdict;
    }
}
