using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Relay;

// Sends a body that comes from a ContentFeed instead of a connection.
internal sealed partial class Pump
{
    // The head then waits in the socket, to share a packet with the content. If the disk is slow, the kernel sends it after 200 ms.
    private bool AwaitsPipe => _content.IsEmpty && _content.Source is { PrefersPipe: true } && _sink is { IsPlain: true };

    /// <summary>Begins a body that is in memory. It may be larger than a buffer.</summary>
    /// <param name="more">Supplies the rest of the body.</param>
    public void BeginContent(ReadOnlyMemory<byte> content, Connection sink, IContentSource? more = null)
    {
        Begin(BodyKind.None, 0, sink, sink);
        _input.UseContent();
        _content = new ContentFeed(content, more);
        // A first part that is ready shares a packet with the head.
        if (AwaitsContent && !AwaitsPipe)
            _content.TakeNext();
        _input.IsAllRead = _content.IsComplete;
    }

    /// <summary>Sends the next part of a body that began with <see cref="BeginContent"/>. Call <see cref="Run"/> afterwards.</summary>
    /// <param name="head">The message's head, with its first part.</param>
    public void DeliverContent(ReadOnlySpan<byte> head = default)
    {
        // Content that needs no encoding is sent with one call, straight from its store. A full socket leaves at most one buffer to copy.
        if (_content.Length > Memory.BufferSize && IsVerbatim && _sink is { IsPlain: true, Writable: true })
        {
            _promisedMore = _content.HasMoreParts;
            var result = _content.Source?.FindMemoryFile() is var (file, end)
                ? _sink.SendFile(head, file, end - _content.Length, _content.Length)
                : _sink.SendBoth(head, _content.Span, _promisedMore);
            var sent = Math.Max(result, 0);
            SentBytes += sent;
            var sentOfHead = Math.Min(sent, head.Length);
            head = head[sentOfHead..];
            ConsumeContent(sent - sentOfHead);
            if (_content.IsEmpty)
                return;
        }

        var isBulk = head.IsEmpty && IsVerbatim && _sink!.Encrypts && Memory.CanRentBulkBuffer;
        var data = ConsumeContent(Math.Min(_content.Length, isBulk ? LoopMemory.BulkBufferSize : Memory.BufferSize));
        _promisedMore = (!_content.IsEmpty || AwaitsPipe) && _filters is null;
        Deliver(data, head);
    }

    private bool TryTakePipe()
    {
        _backlog.Release(Source);
        if (!IsVerbatim || !_sink!.IsPlain || _content.Source!.TakePipe() is not { } pipe)
            return false;
        _backlog.Adopt(pipe);
        _sink.LastActive = Source.Loop.Now;
        _moved += pipe.Length;
        _input.IsAllRead = _content.IsComplete;
        return true;
    }

    private bool TryTakeContent()
    {
        _content.TakeNext();
        State = _content.Source!.HasFailed ? PumpState.SourceBroken : PumpState.Waiting;
        if (!_content.IsEmpty)
            _sink!.LastActive = Source.Loop.Now;
        return !_content.IsEmpty;
    }

    private ReadOnlySpan<byte> ConsumeContent(int count)
    {
        var data = _content.Consume(count);
        _input.IsAllRead = _content.IsComplete;
        _moved += count;
        return data;
    }
}
