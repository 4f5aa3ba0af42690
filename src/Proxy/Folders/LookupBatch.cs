using HaActors.Net.Folders;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Core;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>
/// The lookups that wait for the same <see cref="ServedFolder"/>, which is the subject. The reply has the content of small files, so the
/// loop needs neither a disk thread nor a call that could wait for the disk.
/// </summary>
/// <param name="buffer">Shared by the batches of a loop, for requests and replies.</param>
internal sealed class LookupBatch(EventLoop loop, BrokerClient broker, FileLoader loader, byte[] buffer)
    : BrokerBatch(loop, broker, BrokerRequest.StaticFiles)
{
    // A batch is full at half of a request, so that a folder and a path of this length always fit.
    private const int MaxPartLength = BrokerClient.MaxRequestLength / 4;

    private readonly Queue<(FileFetch Fetch, PendingLookup Pending)> _waiting = [];
    private int _length;

    public override bool IsFull => _waiting.Count == MaxCount || _length >= 2 * MaxPartLength;

    protected override Span<byte> ReplyBuffer => buffer;

    private ServedFolder Folder => (ServedFolder)Subject!;

    private BinaryWriter Writer => field ??= new BinaryWriter(new MemoryStream(buffer));

    private BinaryReader Reader => field ??= new BinaryReader(new MemoryStream(buffer));

    public static BatchPool<LookupBatch> CreatePool(EventLoop loop, BrokerClient broker, FileLoader loader)
    {
        byte[]? buffer = null;
        return new(loop, () => new LookupBatch(loop, broker, loader, buffer ??= new byte[MaxReplyLength]));
    }

    public static bool Accepts(ServedFolder folder, FileLookup lookup) =>
        folder.AcceptsBatch && folder.Description.Length < MaxPartLength && MaxLengthOf(lookup) < MaxPartLength;

    public void Add(FileFetch fetch, PendingLookup pending)
    {
        if (_length == 0)
            Folder.AddBatches(1);
        _length += MaxLengthOf(pending.Lookup);
        _waiting.Enqueue((fetch, pending));
    }

    protected override ReadOnlySpan<byte> WriteRequest()
    {
        Writer.BaseStream.Position = 0;
        Writer.Write(Folder.Description);
        foreach (var (_, pending) in _waiting)
            LookupMessages.WriteLookup(Writer, pending.Lookup, pending.Known is { Body: not null } known ? known.Status.Stamp : 0);
        return buffer.AsSpan(0, (int)Writer.BaseStream.Position);
    }

    protected override void Complete(int length, ReadOnlySpan<int> descriptors)
    {
        if (_length > 0)
            Folder.AddBatches(-1);
        _length = 0;
        if (length == 0)
            Folder.IsStalled = true;
        Reader.BaseStream.Position = 0;
        while (_waiting.TryDequeue(out var next))
        {
            if (Reader.BaseStream.Position >= length || !TryDeliver(next.Fetch, next.Pending, ref descriptors))
                next.Fetch.Repeat(next.Pending);
        }
    }

    private static int MaxLengthOf(FileLookup lookup) => LookupMessages.MaxOverhead + (3 * (lookup.Relative?.Length ?? 0));

    private bool TryDeliver(FileFetch fetch, PendingLookup pending, ref ReadOnlySpan<int> descriptors)
    {
        var (code, missingDepth, verdictId, payload, status, length) = LookupMessages.ReadResult(Reader);
        var bytes = buffer.AsSpan((int)Reader.BaseStream.Position, length);
        Reader.BaseStream.Position += length;
        var found = FoundFile.FromText(code, payload == LookupPayload.Text ? bytes : default) with { MissingDepth = missingDepth };
        if (payload == LookupPayload.Descriptor && !descriptors.IsEmpty)
        {
            found = found with { File = new SafeFileHandle(descriptors[0], ownsHandle: true) };
            descriptors = descriptors[1..];
        }

        if (verdictId != 0)
            pending = pending with { Verdict = pending.Folder.Verdicts.Find(verdictId) };
        // Only a disk thread can fetch an unknown verdict.
        if (verdictId != 0 && pending.Verdict is null)
        {
            if (found.File is not null)
                pending.Folder.Queue.Close(found.File);
            return false;
        }

        if (found.File is not null)
        {
            fetch.Read(pending, found);
            return true;
        }

        var file = payload switch
        {
            LookupPayload.Text => loader.Complete(pending, found),
            LookupPayload.Content or LookupPayload.Unchanged => loader.TryComplete(pending, found, status, bytes),
            _ => null,
        };
        if (file is not null)
            fetch.OnLoaded(file);
        return file is not null;
    }
}
