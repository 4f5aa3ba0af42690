using HaActors.Net.Native.Processes;

namespace HaActors.Proxy.Supervision;

/// <summary>
/// Repeats an action on a thread of its own. Each run costs one wake-up, whereas a timer also wakes the runtime's timer thread and keeps
/// the thread pool's threads awake. Runs that were missed during a pause are skipped.
/// </summary>
internal sealed class PeriodicThread : IDisposable
{
    private const int StackSize = 1024 * 1024;

    private readonly ManualResetEventSlim _stop = new(initialState: false, spinCount: 0);

    public PeriodicThread(string name, TimeSpan interval, Action action) =>
        NamedThread.Create(name, () => Run((long)interval.TotalMilliseconds, action), StackSize).Start();

    /// <summary>Does not wait for a run that has begun.</summary>
    public void Dispose() => _stop.Set();

    private void Run(long intervalMilliseconds, Action action)
    {
        var previous = Environment.TickCount64;
        while (!_stop.Wait((int)Math.Max(previous + intervalMilliseconds - Environment.TickCount64, 1)))
        {
            previous = Environment.TickCount64;
            action();
        }
    }
}
