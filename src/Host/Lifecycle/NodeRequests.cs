namespace HaActors.Host.Lifecycle;

/// <summary>The requests to stop or reload a node. <see cref="StopSignals"/> makes them from the signals of the process.</summary>
internal class NodeRequests
{
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _forceStop = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public event Action? ReloadRequested;

    public Task StopRequested => _stop.Task;

    public Task ForceStopRequested => _forceStop.Task;

    /// <summary>Begins a graceful stop.</summary>
    public void RequestStop() => _stop.TrySetResult();

    /// <summary>Begins a graceful stop, or forces one that has begun.</summary>
    public void RequestOrForceStop()
    {
        if (!_stop.TrySetResult())
            _forceStop.TrySetResult();
    }

    /// <summary>Returns false while the node is starting.</summary>
    public bool TryRequestReload()
    {
        var reload = ReloadRequested;
        reload?.Invoke();
        return reload is not null;
    }
}
