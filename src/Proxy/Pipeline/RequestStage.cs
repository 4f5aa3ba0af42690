using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Pipeline;

/// <summary>A stage's decision about a request.</summary>
internal enum StageResult
{
    /// <summary>The next stage runs. After the last one, the request goes to a server of its backend.</summary>
    Continue,

    /// <summary>The client receives <see cref="RequestContext.Response"/>.</summary>
    Respond,

    /// <summary>The request waits, and then enters the same stage again.</summary>
    Suspend,
}

/// <summary>
/// One step of the <see cref="RequestPipeline"/>. An instance serves all requests of its loop, so it keeps the state of a request in the
/// <see cref="RequestContext"/>. It must not allocate, lock or wait. In a route trace it must not suspend or have side effects.
/// </summary>
internal abstract class RequestStage(string name)
{
    /// <summary>Identifies the stage in route traces.</summary>
    public string Name => name;

    public virtual StageResult OnRequest(RequestContext request) => StageResult.Continue;

    /// <summary>Receives the response to this stage's <see cref="RequestContext.SendSubrequest"/>.</summary>
    /// <returns>True to discard the body and resume the request. False to forward the response to the client instead.</returns>
    public virtual bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) => false;

    /// <summary>Edits the head of a server's interim or final response, or adds a body filter. The last stage is called first.</summary>
    public virtual void OnResponse(RequestContext request, ref ResponseEditor response)
    {
    }
}

/// <summary>Work outside the pipeline for which a request is suspended.</summary>
internal interface IAwaitedWork
{
    /// <summary>Called if the request ends first. The context must not be used afterwards, because another request will get it.</summary>
    void Cancel(RequestContext request);
}
