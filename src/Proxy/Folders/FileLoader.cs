using System.Buffers;
using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Content;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>Looks files up, and keeps the <see cref="FileCache"/> up to date. May block, so only disk threads call it.</summary>
/// <param name="broker">Null to open files directly.</param>
internal sealed class FileLoader(FileCache cache, BrokerClient? broker)
{
    /// <summary>The age in milliseconds from which a request starts the next lookup of a file, but does not wait for it.</summary>
    public const long RefreshAge = 700;

    /// <summary>The age from which a request waits for the next lookup, so that a deployment shows within a second.</summary>
    public const long MaxAge = 900;

    private const int MaxStoredLength = 256 * 1024;
    private const int ReadSize = 64 * 1024;

    // A file that has changed more recently may be half written, or may change again without getting another timestamp.
    private const long SettleNanoseconds = 1_000_000_000;

    public FileCache Cache => cache;

    /// <summary>Returns the stored result if it needs no refresh, and otherwise looks the file up. Never throws.</summary>
    /// <param name="mustBeFresh">See <see cref="StaticFile.IsFresh"/>.</param>
    /// <returns>The caller must release its <see cref="StaticFile.Open"/>.</returns>
    public StaticFile Load(ServedFolder folder, byte[] key, FileLookup lookup, bool mustBeFresh = false)
    {
        var now = Environment.TickCount64;
        var scriptCount = cache.Scripts.Count;
        var known = cache.Find(key);
        if (known is not null && now - known.CheckedAt < RefreshAge && (!mustBeFresh || known.IsFresh(scriptCount))
            && TryShare(known.Open))
        {
            return known;
        }

        known?.TryBeginRefresh(now);
        FoundFile found = default;
        try
        {
            found = broker is null ? lookup.Open() : OpenThrough(broker, lookup);
            if (found.File is not null)
                return Prepare(folder, key, lookup, found, known, now, scriptCount);
            if (found.Match != FileMatch.Unreadable)
            {
                var withoutContent = new StaticFile(lookup, found.Match, now, found.ScriptRoot)
                {
                    Refusal = found.Reason is null ? null : new(found.IsOutside ? RefusalKind.Link : RefusalKind.File, found.Reason),
                };
                cache.Store(key, withoutContent);
                return withoutContent;
            }
        }
        catch (Exception)
        {
            // Fails the request. An exception that left this thread would end the process.
            found.File?.Dispose();
        }

        cache.RemoveOlder(key, now);
        return new StaticFile(lookup, FileMatch.Unreadable, now);
    }

    /// <summary>Has the node call <see cref="FileLookup.Open"/>.</summary>
    public static FoundFile OpenThrough(BrokerClient broker, FileLookup lookup)
    {
        var request = lookup.ToRequest();
        if (request.Length >= BrokerClient.MaxRequestLength)
            return new FoundFile(FileMatch.None);
        if (broker.CallForBytes(BrokerRequest.StaticFile, request, out var descriptor) is not [var reply, .. var text])
            return new FoundFile(FileMatch.Unreadable);
        var match = (FileMatch)(reply & ~(int)FileCodings.All);
        if (match == FileMatch.Forbidden && text is [var isOutside, .. var reason])
            return new FoundFile(match) { Reason = Encoding.UTF8.GetString(reason), IsOutside = isOutside != 0 };
        if (text.Length > 0)
            return new FoundFile(match) { ScriptRoot = text };
        if (descriptor < 0)
            return new FoundFile(match is FileMatch.None or FileMatch.Forbidden ? match : FileMatch.Unreadable);
        return new FoundFile(match, new SafeFileHandle(descriptor, ownsHandle: true), (FileCodings)reply & FileCodings.All);
    }

    private static bool TryShare(OpenFile? file) => file is null || (file.IsCurrent() && file.TryRetain());

    public static bool IsSettled(in FileStatus status) =>
        Int128.Abs(((Int128)(DateTime.UtcNow - DateTime.UnixEpoch).Ticks * 100) - status.Changed) >= SettleNanoseconds;

    private StaticFile Prepare(
        ServedFolder folder, byte[] key, FileLookup lookup, in FoundFile found, StaticFile? known, long now, long scriptCount)
    {
        var handle = found.File!;
        var status = PathCalls.ReadStatus(handle) ?? throw new IOException("the file has no status");
        var isSettled = IsSettled(status);
        var head = StaticFile.CreateHead(lookup, found, status);
        var body = known?.Status == status ? known.Body : null;
        body?.Retain();
        if (body is null && status.Length <= MaxStoredLength && isSettled && cache.HasRoom(status.Length))
            body = TryRead(handle, (int)status.Length);
        var file = new StaticFile(lookup, found.Match, now)
        {
            ScriptCount = scriptCount,
            Siblings = found.Siblings,
            Status = status,
            Head = head,
            Body = body,
            Open = body is null ? new OpenFile(handle, status, folder.Queue) : null,
        };
        if (body is not null)
        {
            cache.Store(key, file);
            body.Release();
            handle.Dispose();
        }
        else if (isSettled && cache.CanKeepOpen && PathCalls.HasStatusInMemory(handle))
        {
            cache.Store(key, file);
        }
        else
        {
            cache.RemoveOlder(key, now);
        }

        return file;
    }

    /// <summary>Returns null if the budget has no room, or the file has become shorter.</summary>
    private StoredBody? TryRead(SafeFileHandle file, int length)
    {
        var body = new StoredBody(cache.Room, length);
        var buffer = ArrayPool<byte>.Shared.Rent(ReadSize);
        try
        {
            while (body.Length < length)
            {
                var count = RandomAccess.Read(file, buffer.AsSpan(0, Math.Min(ReadSize, length - body.Length)), body.Length);
                if (count == 0 || !body.TryAppend(buffer.AsSpan(0, count)))
                    return null;
            }

            return body;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            if (body.Length < length)
                body.Release();
        }
    }
}
