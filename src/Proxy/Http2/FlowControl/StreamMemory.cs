using HaActors.Net.Model;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Http2.FlowControl;

/// <summary>The memory that a loop's HTTP/2 connections share. Used by one thread.</summary>
internal sealed class StreamMemory(LoopMemory buffers, WindowAllowance budget)
{
    /// <summary>The flow-control window that every stream begins with, RFC 9113 section 6.9.2.</summary>
    public const int InitialWindow = 65_535;

    /// <summary>The maximum size of a header block, and of a stream's unread heads.</summary>
    public const int BlockSize = 128 * 1024;

    /// <summary>
    /// The maximum size of one read. It is large enough for several frames, and for the bytes that were read before the connection was
    /// recognized as HTTP/2.
    /// </summary>
    public const int InputSize = 64 * 1024;

    /// <summary>Space for a head, including its growth when converted to text.</summary>
    public const int TextSize = NodeSettings.MaxBufferSize + (4 * 1024);

    public LoopMemory Buffers => buffers;

    public WindowAllowance Budget => budget;

    /// <summary>The buffer that receives every read.</summary>
    public byte[] Input => field ??= GC.AllocateUninitializedArray<byte>(InputSize, pinned: true);

    /// <summary>The buffer for a head converted to HTTP/1 text.</summary>
    public byte[] Text => field ??= new byte[TextSize];
}
