using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;

namespace HaActors.Net.Tracking;

/// <summary>
/// Monitors interface carriers on a thread that sleeps until the kernel reports a link change. Uses the network namespace of the creating
/// thread.
/// </summary>
internal sealed class InterfaceMonitor : IDisposable
{
    // Nanoseconds. Queries fail while no file descriptor is available; one may be free after this delay.
    private const long RetryDelay = 1_000_000_000;

    private readonly LinkWatcher _links = new();
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private readonly (string Interface, Action<bool, string> Told)[] _watched;
    private readonly Func<string, InterfaceInfo?> _find;
    private volatile bool _stopping;

    /// <param name="watched">
    /// Interface names, each with a callback that receives the carrier state and a description, initially and after every notification.
    /// </param>
    /// <param name="find">Queries the current state of an interface.</param>
    public InterfaceMonitor(IEnumerable<(string Interface, Action<bool, string> Told)> watched, Func<string, InterfaceInfo?> find)
    {
        _watched = [.. watched];
        _find = find;
        _thread = new Thread(Run) { Name = "track-interfaces", IsBackground = true };
        _thread.Start();
    }

    public void Dispose()
    {
        _stopping = true;
        _wake.Signal();
        _thread.Join();
        _wake.Dispose();
        _links.Dispose();
    }

    private void Run()
    {
        var poll = new PollSet(_wake.Fd, _links.Fd);
        while (!_stopping)
        {
            // Check all interfaces after any notification, because one may have been recreated with a new index.
            var succeeded = true;
            foreach (var (name, onState) in _watched)
                succeeded &= TryReport(name, onState);
            poll.Wait(succeeded ? -1 : RetryDelay);
            while (_links.TryReadNext(out _))
            {
            }
        }
    }

    /// <returns>False if the query failed, in which case the state of the interface is unknown.</returns>
    private bool TryReport(string name, Action<bool, string> onState)
    {
        InterfaceInfo? info;
        try
        {
            info = _find(name);
        }
        catch (LinuxException)
        {
            return false;
        }

        onState(info is { HasCarrier: true }, info is null ? "no such interface" : info.HasCarrier ? "carrier" : "no carrier");
        return true;
    }
}
