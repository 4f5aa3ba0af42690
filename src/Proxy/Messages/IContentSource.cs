namespace HaActors.Proxy.Messages;

/// <summary>A response body that a stage supplies in parts. Used only on the loop's thread.</summary>
internal interface IContentSource
{
    /// <summary>True once the last part has been taken.</summary>
    bool IsComplete { get; }

    bool HasFailed { get; }

    /// <summary>Returns the next part, which is valid until the next call. If it is empty, the source resumes the request later.</summary>
    ReadOnlyMemory<byte> TakeNext();

    /// <summary>Called when the request ends, in any state.</summary>
    void Release();
}
