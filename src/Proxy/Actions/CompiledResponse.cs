using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Ends a request. The view is that of the request, or of the response that is replaced.</summary>
internal delegate StageResult Responder(RequestContext request, scoped in MessageView view);

/// <summary>An action that responds in place of a server.</summary>
internal class CompiledResponse(Responder respond) : CompiledAction
{
    public const string RewriteFailed = "a rule cannot rewrite it";

    public Responder Respond => respond;

    /// <summary>True if it still responds after a failed rewrite, when its rule may have matched on incomplete data.</summary>
    public bool IsSafeAfterFailure { get; init; }
}

/// <summary>An action that admits a request by its credentials. A route trace assumes that they are valid.</summary>
internal abstract class CompiledLogin : CompiledAction
{
    /// <summary>
    /// Admits, refuses or suspends a request. To admit a suspended one, clear its <see cref="RequestContext.PendingLogin"/> before it
    /// resumes.
    /// </summary>
    /// <param name="input">Supplies the headers: the request itself, or a replay of it.</param>
    /// <param name="view">That of the input.</param>
    public abstract StageResult LogIn(RequestContext request, RequestContext input, scoped in MessageView view);

    /// <summary>Responds to a resumed request that was not admitted.</summary>
    public abstract StageResult Reject(RequestContext request);

    /// <inheritdoc cref="RequestStage.OnSubresponse"/>
    public virtual bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) => false;

    /// <summary>Takes the place of <see cref="LogIn"/> in a route trace.</summary>
    public virtual StageResult Trace(RequestContext request) => StageResult.Continue;
}
