using System.Runtime.InteropServices;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Folders;

/// <summary>Finds out whether a static folder, its index and its fallback can be read as they would be for a request.</summary>
public static class FolderProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static Task _overdue = Task.CompletedTask;

    /// <summary>Like <see cref="FindFault"/>, but waits only briefly. Probes nothing while an earlier probe still hangs.</summary>
    /// <param name="reportsPhp">True to report PHP files too.</param>
    /// <param name="reportsPage">True to report a missing <see cref="StaticFolder.NotFoundPage"/> too.</param>
    public static string? FindFaultInTime(StaticFolder folder, bool reportsPhp = false, bool reportsPage = false)
    {
        if (!Volatile.Read(ref _overdue).IsCompleted)
            return null;
        var probe = DiskThreads.RunAsync(() =>
            FindFault(folder) ?? (reportsPhp ? DescribePhp(folder) : null) ?? (reportsPage ? DescribeNotFoundPage(folder) : null));
        if (probe.Wait(Timeout))
            return probe.Result;
        Volatile.Write(ref _overdue, probe);
        return DescribeHang(folder);
    }

    /// <summary>True if a folder has a subfolder with a wanted name. False if it cannot be read within a short time.</summary>
    public static bool HasFolder(string parent, Func<string, bool> isWanted)
    {
        if (!Volatile.Read(ref _overdue).IsCompleted)
            return false;
        var search = DiskThreads.RunAsync(() =>
        {
            try
            {
                return Directory.EnumerateDirectories(parent).Any(path => isWanted(Path.GetFileName(path)));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        });
        return search.Wait(Timeout) && search.Result;
    }

    internal static string DescribeHang(StaticFolder folder) => $"the folder {folder.Root} does not respond. Check its disk or mount";

    internal static Task<string?> Begin(StaticFolder folder) => DiskThreads.RunAsync(() => FindFault(folder));

    /// <summary>Returns a sentence without its full stop, or null if the folder can be served. May block.</summary>
    private static string? FindFault(StaticFolder folder)
    {
        if (FileAccount.Find(folder.User) is not { } account)
            return $"the file-user {folder.User} does not exist on this machine, so requests for {folder.Root} get 503";
        using var walk = new PathWalk(account, ThreadRights.CanSwitch);
        if (walk.FindRoot(folder.Root) is not { } root)
            return Describe(folder, walk);
        foreach (var name in new[] { folder.Index, folder.Fallback })
        {
            if (PhpFiles.IsSource(name) || walk.Find(root, name.TrimStart('/')) is not { Status.IsRegular: true } entry)
                continue;
            using var file = walk.OpenRead(entry);
            if (file is null && walk.Error != Errno.NoEntry)
                return Describe(folder, walk);
        }

        return null;
    }

    private static string? DescribeNotFoundPage(StaticFolder folder)
    {
        if (folder.NotFoundPage.Length == 0)
            return null;
        var found = FileLookup.ForPath(folder, folder.NotFoundPage).Open();
        found.File?.Dispose();
        return found.Match == FileMatch.File
            ? null
            : $"the not-found-page {folder.NotFoundPage} is not a readable file in {folder.Root}, so missing files get the error page";
    }

    private static string? DescribePhp(StaticFolder folder) => PhpFiles.FindAny(folder.Root) is { } file
        ? $"the folder has PHP files, such as {PrintableText.From(file)}, which are never served as files. "
            + "To run them, give the site php = \"unix:/run/php/php-fpm.sock\""
        : null;

    // The names on the path come from the owner of the folder.
    private static string Describe(StaticFolder folder, PathWalk walk) => walk.Error switch
    {
        Errno.NotAFolder =>
            $"the path {folder.Root} leads to a file, so requests get 503. Give the file's folder as root, and its name as index",
        Errno.NoEntry => $"there is no folder {folder.Root} on this machine, so requests get 503",
        Errno.AccessDenied => $"the folder {folder.Root} cannot be read, so requests get 403: {PrintableText.From(walk.Denial)}. "
            + "Change the permissions or file-user",
        _ => $"the folder {folder.Root} cannot be read, so requests get 503: {Marshal.GetPInvokeErrorMessage(walk.Error)}",
    };
}
