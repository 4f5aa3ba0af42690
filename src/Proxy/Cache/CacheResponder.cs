using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>Responds to the requests of one loop with a stored response, a range of it, or status 304. Allocates nothing.</summary>
internal sealed class CacheResponder
{
    private const int ReaderSize = 64;

    private readonly EventLoop _loop;
    private readonly LoopPool<BodyReader> _readers;

    public CacheResponder(EventLoop loop)
    {
        _loop = loop;
        _readers = new(loop, ReaderSize, () => new BodyReader(_readers!));
    }

    public StageResult Respond(RequestContext context, CacheRequest request, StoredResponse stored)
    {
        // Writing only once keeps the cache line shared between the loops.
        if (!stored.WasUsed)
            stored.WasUsed = true;
        var writer = new HeadWriter(_loop.Memory.HeadBuffer);
        var (start, end) = WriteHead(ref writer, request, stored);
        writer.Add("Age: "u8);
        writer.Add(stored.GetAge(_loop.Now) / 1000);
        writer.Add("\r\n\r\n"u8);
        if (request.IsHead)
            end = start;
        var content = stored.Body.Read(start, end);
        // A body that fits into a buffer is copied at once, so it needs no reader that keeps it charged.
        if (end - start > Math.Min(content.Length, _loop.Memory.BufferSize))
            context.ContentSource = _readers.Rent().Begin(stored.Body, start + content.Length, end);
        return context.Respond(writer.Written, content, kind: LocalResponseKind.AsServer);
    }

    /// <returns>The part of the body to send.</returns>
    private static (int Start, int End) WriteHead(scoped ref HeadWriter writer, CacheRequest request, StoredResponse stored)
    {
        var length = stored.Body.Length;
        if (Preconditions.IsNotModified(request, stored))
        {
            writer.Add("HTTP/1.1 304 Not Modified\r\n"u8);
            foreach (var line in new HeaderLines(stored.Lines))
            {
                if (!line.StartsWith("content-"u8) || line.Is("content-location"u8))
                    writer.Add(line.Text);
            }

            return default;
        }

        if (Preconditions.SelectRange(request, stored) is not var (start, end))
        {
            writer.Add(stored.Head);
            WriteLength(ref writer, length);
            return (0, length);
        }

        if (start == end)
            writer.Add("HTTP/1.1 416 Range Not Satisfiable\r\nContent-Range: bytes *"u8);
        else
            WritePartial(ref writer, stored, start, end);
        writer.Add((byte)'/');
        writer.Add(length);
        writer.Add("\r\n"u8);
        WriteLength(ref writer, end - start);
        return (start, end);
    }

    private static void WritePartial(scoped ref HeadWriter writer, StoredResponse stored, int start, int end)
    {
        writer.Add("HTTP/1.1 206 Partial Content\r\n"u8);
        foreach (var line in new HeaderLines(stored.Lines))
        {
            if (!line.Is("content-range"u8))
                writer.Add(line.Text);
        }

        writer.Add("Content-Range: bytes "u8);
        writer.Add(start);
        writer.Add((byte)'-');
        writer.Add(end - 1);
    }

    private static void WriteLength(scoped ref HeadWriter writer, long length)
    {
        writer.Add("Content-Length: "u8);
        writer.Add(length);
        writer.Add("\r\n"u8);
    }

    private sealed class BodyReader(LoopPool<BodyReader> pool) : IContentSource
    {
        private StoredBody? _body;
        private int _position, _end;

        public bool IsComplete => _position == _end;

        public bool HasFailed => false;

        public BodyReader Begin(StoredBody body, int start, int end)
        {
            body.Retain();
            _body = body;
            _position = start;
            _end = end;
            return this;
        }

        public ReadOnlyMemory<byte> TakeNext()
        {
            var part = _body!.Read(_position, _end);
            _position += part.Length;
            return part;
        }

        public void Release()
        {
            _body!.Release();
            _body = null;
            pool.Return(this);
        }
    }
}
