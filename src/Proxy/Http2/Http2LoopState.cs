using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http2;

/// <summary>The state that a loop's HTTP/2 connections share. Used by one thread.</summary>
internal sealed class Http2LoopState(EventLoop loop, WindowAllowance budget, ViolationLog violations)
{
    public StreamMemory Memory { get; } = new(loop.Memory, budget);

    public ViolationLog Violations => violations;

    /// <summary>The cache of HPACK-encoded header lines, shared by all heads that this loop encodes.</summary>
    public EncodedFieldCache FieldCache { get; } = new();

    /// <summary>Converts the request head being decoded.</summary>
    public Http1RequestWriter Request => field ??= new Http1RequestWriter(Memory, loop.Memory.BufferSize);

    /// <summary>Converts the response head being decoded.</summary>
    public Http1ResponseWriter Response => field ??= new Http1ResponseWriter(Memory, loop.Memory.BufferSize);

    /// <summary>Converts the trailers being decoded.</summary>
    public Http1TrailerWriter Trailers => field ??= new Http1TrailerWriter(Memory, loop.Memory.BufferSize);
}

internal static class Http2Extensions
{
    extension(EventLoop loop)
    {
        public Http2LoopState Streams => loop.Layers.Get<Http2LoopState>();
    }
}
