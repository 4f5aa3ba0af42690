using HaActors.Net.Model;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>Gives the downloaded keys of <c>jwt</c> to the current worker, and to each later one.</summary>
internal sealed class WorkerKeySets(ControlThread control, WorkerSet workers)
{
    // Used by the control thread.
    private readonly Dictionary<KeySetSource, KeySetState> _states = [];

    /// <summary>Any thread may call it.</summary>
    public void Set(KeySetState state) => control.Post(() =>
    {
        _states[state.Source] = state;
        workers.Current?.Send(new WorkerRequest.SetKeySets([state]));
    });

    public void Replay(WorkerProcess worker)
    {
        if (_states.Count > 0)
            worker.Send(new WorkerRequest.SetKeySets([.. _states.Values]));
    }
}
