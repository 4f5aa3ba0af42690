namespace HaActors.Proxy.Core;

/// <summary>Uncorks a connection once at the end of a loop iteration, so that the sends of that iteration share packets.</summary>
internal sealed class DeferredUncork(Connection connection) : IBatchedOutput
{
    private bool _isScheduled;

    public bool ExpectsMore => false;

    public void Schedule()
    {
        if (!_isScheduled)
            connection.Loop.ScheduleFlush(this);
        _isScheduled = true;
    }

    public void Flush()
    {
        _isScheduled = false;
        if (connection.Fd >= 0)
            connection.Uncork();
    }

    public void OnFault() => connection.Target.Handler.OnFault();
}
