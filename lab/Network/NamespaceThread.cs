namespace HaActors.Lab.Network;

/// <summary>A thread that runs in one network namespace, so that the sockets it creates belong to that namespace.</summary>
internal sealed class NamespaceThread
{
    private readonly Thread _thread;
    private volatile Exception? _failure;

    private NamespaceThread(string host, Action body)
    {
        _thread = new Thread(() =>
        {
            try
            {
                LabNative.EnterNamespace(LabNetwork.NamespaceOf(host));
                body();
            }
            catch (Exception e)
            {
                _failure = e;
            }
        })
        { IsBackground = true, Name = $"lab {host}", Priority = ThreadPriority.Highest };
    }

    public static NamespaceThread Start(string host, Action body)
    {
        var thread = new NamespaceThread(host, body);
        thread._thread.Start();
        return thread;
    }

    /// <summary>Waits for the thread to finish and throws if it failed.</summary>
    public void Join()
    {
        Wait();
        ThrowIfFailed();
    }

    public void Wait() => _thread.Join();

    public void ThrowIfFailed()
    {
        if (_failure is not null)
            throw new LabException($"measuring failed: {_failure.Message}");
    }
}
