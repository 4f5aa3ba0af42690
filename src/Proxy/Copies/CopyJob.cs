using System.Buffers;
using HaActors.Net.Native;
using HaActors.Proxy.Content;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Copies;

/// <summary>
/// Makes a copy, or verifies that the source of an existing one is unchanged. A file is read on a thread of its own folder first, so that
/// a hung disk never stops the <see cref="CopyQueue"/>. A job that fails removes its copy, and a later request starts another.
/// </summary>
internal sealed class CopyJob(CopyStore store, CompressedCopy copy, IStoredContent content)
{
    private readonly bool _isVerification = copy.Body is not null;
    private StoredBody? _source;

    public CompressedCopy Copy => copy;

    public int Length => (int)content.Length;

    public void Start()
    {
        _source = content is StaticFile file ? file.Body : (StoredBody)content;
        if (_source is not null)
        {
            _source.Retain();
            store.Queue.Add(this);
        }
        else if (content is StaticFile { Open: { } open } && open.TryRetain())
        {
            open.Queue.Run(() => Read(open));
        }
        else
        {
            End(hasSucceeded: false);
        }
    }

    /// <summary>The part for the <see cref="CopyQueue"/>, with the source in memory. For a removed copy, it only ends the job.</summary>
    public void Run() => End(Attempt(_isVerification ? () => ComputeChecksum(_source!) == copy.Checksum : TryCompress));

    private static int ComputeChecksum(StoredBody body)
    {
        var checksum = new HashCode();
        for (var at = 0; at < body.Length; at += CopyEncoder.SliceLength)
            checksum.AddBytes(CopyEncoder.ReadSlice(body, at));
        return checksum.ToHashCode();
    }

    private void Read(OpenFile open)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(CopyEncoder.SliceLength);
        var isRead = Attempt(() => TryRead(open, buffer));
        ArrayPool<byte>.Shared.Return(buffer);
        open.Release();
        if (isRead && !_isVerification)
            store.Queue.Add(this);
        else
            End(isRead);
    }

    private bool TryRead(OpenFile open, byte[] buffer)
    {
        _source = _isVerification ? null : new StoredBody(store, Length);
        var checksum = new HashCode();
        for (var at = 0; at < Length; at += CopyEncoder.SliceLength)
        {
            var slice = buffer.AsSpan(0, Math.Min(CopyEncoder.SliceLength, Length - at));
            if (PathCalls.Read(open.Handle, slice, at) < slice.Length || _source?.TryAppend(slice) == false)
                return false;
            checksum.AddBytes(slice);
        }

        return _isVerification ? checksum.ToHashCode() == copy.Checksum : PathCalls.ReadStatus(open.Handle) == copy.Key.File;
    }

    private bool TryCompress()
    {
        var memory = CopyEncoder.EstimateMemory(Length);
        if (!store.TryMakeRoom(memory))
            return false;
        var body = new StoredBody(store, expectedLength: 0);
        store.Budget.AddMemory(memory);
        try
        {
            copy.Checksum = ComputeChecksum(_source!);
            if (!CopyEncoder.TryEncode(_source!, copy.Key.Coding, body, PauseAndContinue))
                return false;
            if (body.Length < Length)
                store.Complete(copy, body);
            return true;
        }
        finally
        {
            store.Budget.AddMemory(-memory);
            body.Release();
        }
    }

    private bool PauseAndContinue()
    {
        store.Queue.Pause();
        return !copy.IsRemoved && store.TryMakeRoom(0);
    }

    private bool Attempt(Func<bool> work)
    {
        try
        {
            return !copy.IsRemoved && work();
        }
        catch (Exception)
        {
            // Responses are still compressed as they pass. An exception that left this thread would end the process.
            return false;
        }
    }

    private void End(bool hasSucceeded)
    {
        if (!hasSucceeded)
            store.Remove(copy);
        copy.EndJob(_source);
        _source?.Release();
    }
}
