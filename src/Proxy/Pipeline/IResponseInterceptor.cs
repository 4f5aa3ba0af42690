using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Pipeline;

/// <summary>
/// Lets a stage respond after all, when its request has already gone to a server. To do so, a method calls <c>Respond</c> on the request
/// and returns true. It may use the loop's head buffer.
/// </summary>
internal interface IResponseInterceptor
{
    /// <summary>True if <see cref="TryReplaceFailure"/> would succeed, so that the request need not wait for a server.</summary>
    bool CanReplaceFailure { get; }

    /// <summary>The loop time at which a request without a response fails, because the interceptor has a replacement.</summary>
    long Deadline { get; }

    /// <summary>Receives the final head of the server's response, before the stages.</summary>
    bool TryReplaceResponse(ResponseHead head, ReadOnlySpan<byte> bytes);

    /// <summary>Called instead of sending an error page, if no server has delivered a valid response.</summary>
    bool TryReplaceFailure();

    /// <summary>Called when the client stops waiting. Returns a receiver, for the caller to release, if the response is wanted.</summary>
    IResponseReceiver? Detach();

    /// <summary>Called when the request ends, in any state.</summary>
    void Release();
}

/// <summary>Receives the response to a request that continues without its client. The body arrives as it does at a filter.</summary>
internal interface IResponseReceiver : IBodyCopy
{
    /// <summary>Receives the final head. It may use the loop's head buffer.</summary>
    void OnHead(ResponseHead head, ReadOnlySpan<byte> bytes);

    /// <summary>Called if no server has delivered a valid head.</summary>
    void OnFailure();
}
