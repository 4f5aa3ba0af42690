using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using HaActors.Net.Common;
using HaActors.Net.Htaccess;
using HaActors.Net.Native;
using HaActors.Net.Native.Sandbox;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Folders;

/// <summary>
/// Reads the entries of a folder that a request could get, with the rights of its account. The result is complete, or it is a failure. May
/// block. Used by one thread; see <see cref="ThreadRights"/>.
/// </summary>
internal sealed class FolderLister
{
    public const int MaxEntries = 250_000;

    private const int BufferSize = 64 * 1024;

    private static readonly DeviceTurns Turns = new(TimeProvider.System);

    private readonly FileLookup _lookup;
    private readonly PathWalk _walk;
    private readonly PathEntry _root, _folder;
    private readonly InternalFolders? _internal;
    private readonly FolderEntries _entries = new(), _links = new();

    // The links whose owner adds its rights to the walk.
    private readonly FolderEntries _foreignLinks = new();

    // The folder that the previous link has led into. A mirror's links mostly lead into the same one.
    private (string Path, PathEntry? Entry) _target;

    private FolderLister(FileLookup lookup, PathWalk walk, PathEntry root, PathEntry folder)
    {
        _lookup = lookup;
        _walk = walk;
        _root = root;
        _folder = folder;
        _internal = InternalFolders.Find(walk, root, lookup.Folder);
    }

    private static FoundFile Unreadable => new(FileMatch.Unreadable);

    /// <summary>
    /// Returns <see cref="FileMatch.Listing"/> with a file in memory that has the <see cref="FolderEntries"/>, or else the failure. Never
    /// throws.
    /// </summary>
    /// <param name="hash">Equal for equal entries. Empty for a failure.</param>
    public static FoundFile Run(FileLookup lookup, out byte[] hash)
    {
        hash = [];
        SafeFileHandle? file = null;
        try
        {
            if (Read(lookup, out var failure) is not { } entries)
                return failure;
            file = new SafeFileHandle(MemoryFile.Create(), ownsHandle: true);
            using var stream = OpenStream(file, FileAccess.ReadWrite);
            hash = entries.WriteTo(stream);
            return new FoundFile(FileMatch.Listing, file);
        }
        catch (Exception)
        {
            // An exception that left a disk thread would end the process.
            file?.Dispose();
            return Unreadable;
        }
    }

    /// <summary>Returns a buffered stream that leaves the file open.</summary>
    public static FileStream OpenStream(SafeFileHandle file, FileAccess access) =>
        new(new SafeFileHandle(file.DangerousGetHandle(), ownsHandle: false), access, BufferSize);

    private static FolderEntries? Read(FileLookup lookup, out FoundFile result)
    {
        result = Unreadable;
        if (!lookup.Folder.HasListings || lookup.Relative is null || FileAccount.Find(lookup.Folder.User) is not { } account)
            return null;
        using var walk = new PathWalk(account, lookup.MaySwitch && ThreadRights.CanSwitch);
        if (walk.FindRoot(lookup.Folder.Root) is not { } root)
            return null;
        var folder = walk.Find(root, lookup.Relative);
        result = lookup.FindListing(walk, root, folder);
        if (result.Match != FileMatch.Listing)
            return null;
        var lister = new FolderLister(lookup, walk, root, folder!);
        result = lister.ReadAll();
        return result.Match == FileMatch.Listing ? lister._entries : null;
    }

    private static bool IsAbsent(int error) =>
        error is Errno.NoEntry or Errno.NotAFolder or Errno.NameTooLong or Errno.TooManyLinks or Errno.AccessDenied;

    private FoundFile ReadAll()
    {
        using var turn = Turns.Take(_folder.Status);
        if (turn is null)
            return Unreadable;
        using var opened = _walk.OpenFolder(_folder);
        if (opened is null)
            return FileLookup.DescribeFailure(_walk);
        var buffer = new byte[BufferSize];
        int length;
        while ((length = PathCalls.ReadEntries(opened, buffer)) != 0)
        {
            if (length < 0 || !TryAddAll(buffer.AsSpan(0, length)))
                return Unreadable;
            if (_entries.Count + _links.Count + _foreignLinks.Count > MaxEntries)
                return RefuseAsTooLarge();
        }

        // Last, because following a link changes the thread's identity.
        _walk.Keep();
        var isComplete = _links.Names.All(name => TryAddFromKnownFolder(name) || TryAddLink(name)) && _foreignLinks.Names.All(TryAddLink);
        _walk.ReturnToRoot();
        if (isComplete && FileRestrictions.Locate(_walk, _root, _lookup.Folder, _lookup.Relative!, hasFinalSlash: true) is { } own)
            _entries.AddVerdicts((name, isFolder) => FindVerdict(own.Levels, name, isFolder));
        return isComplete ? new FoundFile(FileMatch.Listing) : Unreadable;
    }

    /// <param name="levels">Those of the listed folder.</param>
    private Verdict? FindVerdict(HtaccessLevel[] levels, string name, bool isFolder)
    {
        var settings = _lookup.Folder;
        var path = Path.Join(_lookup.Relative, name);
        _walk.ReturnToRoot();
        if (isFolder && _walk.Find(_folder, name) is { } folder && HtaccessReader.Read(_walk, folder, out _) is { } file)
            levels = [.. levels, new HtaccessLevel(file, settings.PathInApplication.Length + path.Length + 1)];
        var target = FileRestrictions.Create(settings, levels, path, isFolder, path.Length, isFolder ? TargetKind.Folder : TargetKind.File);
        return FileRestrictions.FindVerdict(settings, target, isScript: false);
    }

    private FoundFile RefuseAsTooLarge() => new(FileMatch.Forbidden)
    {
        Reason = $"The folder {PrintableText.From(_folder.Path)} has more than {MaxEntries} entries, so it is not listed. "
            + "Split it, or give it an index file.",
    };

    private bool TryAddAll(ReadOnlySpan<byte> records)
    {
        while (!records.IsEmpty)
        {
            var bytes = PathCalls.TakeName(ref records);
            var name = Encoding.UTF8.GetString(bytes);
            // No URL reaches a name that is not UTF-8.
            if (!Utf8.IsValid(bytes) || !HiddenNames.IsVisible(_lookup.Folder, name))
                continue;
            if (PathCalls.ReadStatus(_folder.Handle, name) is not { } status)
            {
                if (!IsAbsent(Marshal.GetLastPInvokeError()))
                    return false;
            }
            else if (status.IsLink)
            {
                (AddsNoOwner(status.User) ? _links : _foreignLinks).Add(bytes, status);
            }
            else if (status.IsFolder ? _internal?.IsRoot(status) != true : status.IsRegular && HiddenNames.IsSent(_lookup.Folder, name))
            {
                _entries.Add(bytes, status);
            }
        }

        return true;
    }

    /// <summary>Adds a link if a request could follow it. Returns false if the disk has failed.</summary>
    private bool TryAddLink(string name)
    {
        _target = default;
        _walk.ReturnToRoot();
        if (_walk.Find(_folder, name) is not { } entry)
            return IsAbsent(_walk.Error);
        var isVisible = entry.Status.IsFolder
            ? _lookup.FindListing(_walk, _root, entry).Match == FileMatch.Listing
            : !_lookup.IsHidden(name, entry) && IsPublic(entry);
        if (isVisible)
            _entries.Add(Encoding.UTF8.GetBytes(name), entry.Status);
        return true;
    }

    /// <summary>Spares the walk for a link to a regular file in the same folder as the previous one. False for any other.</summary>
    private bool TryAddFromKnownFolder(string name)
    {
        if (PathCalls.ReadLink(_folder.Handle, name) is not { } target)
            return false;
        var path = target[..(target.LastIndexOf('/') + 1)];
        if (path != _target.Path)
        {
            _walk.ReturnToRoot();
            var found = _walk.Find(_folder, $"{path}.");
            // The last step checks the right to enter, and leaves the thread with the account's identity.
            _target = (path, found is not null && IsPublic(found) ? _walk.Find(found, ".") : null);
        }

        var own = target[path.Length..];
        if (_target.Entry is not { } folder || PathCalls.ReadStatus(folder.Handle, own) is not { IsRegular: true } status)
            return false;
        if (HiddenNames.IsSent(_lookup.Folder, name) && HiddenNames.IsSent(_lookup.Folder, own))
            _entries.Add(Encoding.UTF8.GetBytes(name), status);
        return true;
    }

    private bool AddsNoOwner(uint user) =>
        user == 0 || user == FileIdentity.Own.User || Array.Exists(_folder.Owners, owner => owner.Identity.User == user);

    private bool IsPublic(PathEntry entry) => _internal?.Contain(entry) != true && _lookup.IsInside(_walk, _root, entry);
}
