using Akka.Actor;
using HaActors.Actors.Barrier;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>
/// The traffic supervisor's step of a barrier: the backends and listeners send their changes, the data plane applies them and reads its
/// counters, and the connection handlers publish those. Runs in the supervisor's context.
/// </summary>
internal sealed class TrafficBarrier(IActorContext context, TrafficChildren children, IDataPlane plane, Action distributeCounters)
{
    private readonly ChildFlushes _flushes = new(context.Self);
    private readonly ReplyQueue _replies = new(context.Self);
    private readonly Queue<BarrierPass> _waiting = [];

    public void Begin(BarrierPass pass)
    {
        _waiting.Enqueue(pass);
        Continue();
    }

    /// <summary>Call it when a reload has started its backends. Until then, no actor applies a command to them.</summary>
    public void Continue()
    {
        while (!children.IsStopping && _waiting.TryDequeue(out var pass))
            _flushes.Begin(children.Backends.Values.Concat(children.Listeners.Values), () => AwaitDataPlane(pass));
    }

    public void OnFlushed(TrafficMessages.Flush flush) => _flushes.OnReply(flush, context.Sender);

    public void OnDataPlaneReply() => _replies.Run();

    private void AwaitDataPlane(BarrierPass pass) => _replies.Add(SettleAsync(), outcome =>
    {
        distributeCounters();
        var done = new BarrierStep.Done(new BarrierStep.SettleTraffic(pass with { Outcome = outcome }));
        _flushes.Begin(children.Handlers.Values, () => context.Parent.Tell(done));
    });

    private async Task<SettleOutcome> SettleAsync()
    {
        var silence = plane.Silence;
        var settled = plane.SettleAsync();
        return await Task.WhenAny(silence, settled).ConfigureAwait(false) == silence ? SettleOutcome.WorkerSilent : await settled;
    }
}
