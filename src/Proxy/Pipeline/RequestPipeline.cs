using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Pipeline;

/// <summary>The stages that every request of a loop passes, whether it is real or traced, and the pool of request contexts.</summary>
internal sealed class RequestPipeline
{
    // A context without its buffers. Most of it is the field table of the parsed head.
    private const int ContextSize = 4 * 1024;

    private readonly RequestStage[] _stages;
    private readonly RequestStage[] _responseStages;

    public RequestPipeline(EventLoop loop, RequestStage[] stages)
    {
        // Each direction calls only the stages that handle it, because even an empty virtual call is measurable here.
        _stages = [.. stages.Where(stage => IsOverridden(stage.OnRequest))];
        _responseStages = [.. stages.Where(stage => IsOverridden(stage.OnResponse)).Reverse()];
        var hostBuffer = new byte[loop.Memory.BufferSize];
        Contexts = new(loop, ContextSize, () => new RequestContext(loop, new RequestHead(hostBuffer), Contexts!));
    }

    public LoopPool<RequestContext> Contexts { get; }

    /// <summary>Returns the stage that has suspended the request or responded to it.</summary>
    public RequestStage StageOf(RequestContext request) => _stages[request.StageIndex];

    /// <summary>Runs the stages that the request has not passed yet, until one responds or suspends it.</summary>
    public StageResult Run(RequestContext request)
    {
        for (; request.StageIndex < _stages.Length; request.StageIndex++)
        {
            var result = _stages[request.StageIndex].OnRequest(request);
            if (result != StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }

    public void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        foreach (var stage in _responseStages)
            stage.OnResponse(request, ref response);
    }

    private static bool IsOverridden(Delegate handler) => handler.Method.DeclaringType != typeof(RequestStage);
}

internal static class PipelineLoopExtensions
{
    extension(EventLoop loop)
    {
        public RequestPipeline Pipeline => loop.Layers.Get<RequestPipeline>();
    }
}
