using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>The URL paths by which a request's file is known. They are normalized. The caller checks a writer for overflow.</summary>
internal static class FileNames
{
    /// <summary>True if a rule has changed more of the path than its prefix.</summary>
    public static bool IsRewritten(RequestContext request)
    {
        if (request.ChangesIfAny is not { HasTarget: true } changes)
            return false;
        var url = request.View().NormalizedPath;
        var prefixLength = Math.Min(request.BackendRules!.StrippedPrefix?.Length ?? 0, url.Length);
        return !url[prefixLength..].SequenceEqual(request.View(changes).NormalizedPath);
    }

    /// <summary>Lists all names, with the file's own first. Returns false if one is too long.</summary>
    /// <param name="file">Must have an own path.</param>
    public static bool TryList(NameList names, RequestContext request, StaticFile file)
    {
        var folder = file.Lookup.Folder;
        var kind = KindOf(request, file);
        var isRewritten = IsRewritten(request);
        var isChecked = kind == NameKind.Alias && file.Match is FileMatch.File or FileMatch.ScriptWithPath;
        // After a rewrite, an exemption for a page names it as the client does.
        var own = new ResourceName(isRewritten && kind == NameKind.Page ? NameKind.Alias : kind, IsOwn: true, isChecked);
        names.Clear();
        if (!names.TryAdd(own, request.BackendRules!.StrippedPrefix, file.OwnPath))
            return false;
        AddShorterNames(names, file, isOwn: true);
        if (kind != NameKind.Router && IsAlsoServedWithoutPrefix(request, file.OwnPath))
        {
            names.TryAdd(new ResourceName(NameKind.Alias, IsChecked: isChecked), file.OwnPath);
            AddShorterNames(names, file, isOwn: false);
        }

        var path = new HeadWriter(request.Memory.HeadBuffer);
        if (isRewritten && TryWriteBeforeRewrite(ref path, request, file.OwnPath))
        {
            if (path.Overflowed || !names.TryAdd(new ResourceName(kind), path.Written))
                return false;
            AddShorterNames(names, file, isOwn: false);
        }

        if (isRewritten && kind == NameKind.Page)
        {
            path = new HeadWriter(request.Memory.HeadBuffer);
            path.Add(request.View().NormalizedPath is [_, _, ..] url ? url.TrimEnd((byte)'/') : "/"u8);
            path.AddLatin1(folder.PageExtension);
            return !path.Overflowed && names.TryAdd(new ResourceName(kind), path.Written);
        }

        return TryAddRoute(names, request, file);
    }

    /// <summary>Writes the path that names a file without any rewrite.</summary>
    /// <param name="own">The file's path below the root.</param>
    public static void WriteOwn(scoped ref HeadWriter writer, RequestContext request, scoped ReadOnlySpan<byte> own)
    {
        writer.Add(request.BackendRules!.StrippedPrefix);
        writer.Add(own);
    }

    /// <summary>
    /// Writes the path that the request's rewrite would turn into that of the file. If /docs/a has become /a, that is /docs/index.html for
    /// the file /index.html. Returns false if the file is outside the folder that the rewrite leads to.
    /// </summary>
    /// <param name="own">The file's path below the root.</param>
    public static bool TryWriteBeforeRewrite(scoped ref HeadWriter writer, RequestContext request, scoped ReadOnlySpan<byte> own)
    {
        var url = request.View().NormalizedPath;
        var rewritten = request.View(request.ChangesIfAny).NormalizedPath;
        var kept = CountCommonSegments(url, rewritten);
        var folder = rewritten[..^kept];
        if (!own.StartsWith(folder) || own[folder.Length..] is not [(byte)'/', ..])
            return false;
        writer.Add(url[..^kept].TrimEnd((byte)'/'));
        writer.Add(own[folder.Length..]);
        return true;
    }

    private static NameKind KindOf(RequestContext request, StaticFile file) => file.Match switch
    {
        FileMatch.Fallback when file.Script is not null => NameKind.Router,
        _ when file.Match == FileMatch.Fallback || request.IsFileMissing => NameKind.Fallback,
        FileMatch.Page => NameKind.Page,
        _ => NameKind.Alias,
    };

    private static bool IsAlsoServedWithoutPrefix(RequestContext request, ReadOnlySpan<byte> own) =>
        request is { BackendRules.StrippedPrefix: [_, ..], Site: { } site, Paths.Selected: { } selected }
        && site.FindTarget(own, withPatterns: true).SharesContentWith(selected);

    /// <summary>Adds what the last name gives for the original of a compressed file, for a page, and for the folder of an index.</summary>
    private static void AddShorterNames(NameList names, StaticFile file, bool isOwn)
    {
        var folder = file.Lookup.Folder;
        var path = names[names.Count - 1];
        var alias = new ResourceName(NameKind.Alias, isOwn);
        var original = file.Match == FileMatch.File ? path[..^PathReadings.MeasureCoding(path)] : path;
        if (original.Length < path.Length)
            names.TryAdd(alias with { IsChecked = true }, original);
        if (folder.PageExtension.Length > 0 && EndsWith(original, folder.PageExtension))
            names.TryAdd(alias, original[..^folder.PageExtension.Length]);
        var name = original[(original.LastIndexOf((byte)'/') + 1)..];
        if (file.Match is FileMatch.File or FileMatch.Page && !name.IsEmpty && Ascii.Equals(name, folder.Index))
            names.TryAdd(new ResourceName(NameKind.Alias), original[..^name.Length]);
    }

    // The readings of a path cover only /index.php.
    private static bool TryAddRoute(NameList names, RequestContext request, StaticFile file)
    {
        var fallback = file.Lookup.Folder.Fallback.AsSpan().TrimStart('/');
        if (file.Script is not { Path: not "/index.php" } script || !script.Path.AsSpan(1).SequenceEqual(fallback))
            return true;
        var path = request.View(request.ChangesIfAny).NormalizedPath;
        if (!path.StartsWith(file.OwnPath) || path.Length == file.OwnPath!.Length)
            return true;
        var route = new HeadWriter(request.Memory.HeadBuffer);
        route.Add((byte)'/');
        route.Add(path[file.OwnPath.Length..].TrimStart((byte)'/'));
        return names.TryAdd(new ResourceName(NameKind.Alias, IsRoute: true), request.BackendRules!.StrippedPrefix, route.Written);
    }

    private static bool EndsWith(ReadOnlySpan<byte> path, string end) => path.Length > end.Length && Ascii.Equals(path[^end.Length..], end);

    /// <summary>Returns the length in bytes of the whole segments with which both paths end.</summary>
    private static int CountCommonSegments(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        var common = 0;
        for (var length = 1; length <= Math.Min(one.Length, other.Length) && one[^length] == other[^length]; length++)
        {
            if (one[^length] == '/')
                common = length;
        }

        return common;
    }
}
