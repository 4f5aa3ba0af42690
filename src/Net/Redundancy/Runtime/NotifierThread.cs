using HaActors.Net.Native;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The thread that runs the work of a <see cref="Runtime.Notifier"/>.</summary>
internal sealed class NotifierThread : IDisposable
{
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private volatile bool _isStopping;

    public NotifierThread(ILogger logger)
    {
        Notifier = new Notifier(logger, TimeProvider.System, _wake.Signal);
        _thread = new Thread(Run) { Name = "vip-notifier", IsBackground = true };
        _thread.Start();
    }

    public Notifier Notifier { get; }

    /// <summary>Delivers what is queued, then ends the thread.</summary>
    public void Dispose()
    {
        _isStopping = true;
        _wake.Signal();
        if (Thread.CurrentThread != _thread)
            _thread.Join();
        _wake.Dispose();
    }

    private void Run()
    {
        var poll = new PollSet(_wake.Fd);
        while (!_isStopping)
        {
            var delay = Notifier.RunDue();
            if (_isStopping)
                break;

            poll.Wait((long?)delay?.TotalNanoseconds ?? -1);
            _wake.Drain();
        }

        _ = Notifier.RunDue();
    }
}
