using HaActors.Net.Native;

namespace HaActors.Proxy.Messages;

/// <summary>A response body that a stage supplies in parts. Used only on the loop's thread.</summary>
internal interface IContentSource
{
    /// <summary>True once the last part has been taken.</summary>
    bool IsComplete { get; }

    bool HasFailed { get; }

    /// <summary>True if the next part costs less with <see cref="TakePipe"/>.</summary>
    bool PrefersPipe => false;

    /// <summary>Returns a <see cref="MemoryFile"/> with the body and the offset at which the last part ended, or null.</summary>
    (int File, long Offset)? FindMemoryFile() => null;

    /// <summary>
    /// Returns the next part in a pipe of the loop, which the caller then owns. After null, call <see cref="TakeNext"/>. A caller that uses
    /// this method must do so before every later part too.
    /// </summary>
    Pipe? TakePipe() => null;

    /// <summary>Returns the next part, which is valid until the next call. If it is empty, the source resumes the request later.</summary>
    ReadOnlyMemory<byte> TakeNext();

    /// <summary>Called when the request ends, in any state.</summary>
    void Release();
}
