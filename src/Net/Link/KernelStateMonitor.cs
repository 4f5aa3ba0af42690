using HaActors.Net.Native;

namespace HaActors.Net.Link;

/// <summary>A piece of kernel state that this process has set and depends on.</summary>
/// <param name="Description">A unique description for the operator.</param>
/// <param name="IsIntact">
/// Returns true if the state is unchanged. A read error counts as intact: the object that held the state is gone, and other code handles
/// that.
/// </param>
/// <param name="Restore">Sets the state again. Returns null or an error message.</param>
internal sealed record KernelState(string Description, Func<bool> IsIntact, Func<string?> Restore);

/// <summary>
/// Monitors the kernel state that one thread has set. Other programs may remove it, for example by reloading the packet filter or
/// sysctl.conf. Lost state is restored and reported once. The thread calls <see cref="Check"/> every <see cref="Interval"/> while there is
/// state to monitor.
/// </summary>
internal sealed class KernelStateMonitor(KernelDriftEvents events)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, KernelState> _states = [];
    private readonly HashSet<string> _failed = [];

    public bool IsEmpty => _states.Count == 0;

    public void Add(KernelState state) => _states[state.Description] = state;

    public void Remove(string description)
    {
        _states.Remove(description);
        _failed.Remove(description);
    }

    /// <param name="error">Why the feature's rules were rejected; null if they have loaded or are no longer needed.</param>
    public void ReportFeature(KernelFeature feature, string? error) => events.Report(feature, error);

    public void Check()
    {
        foreach (var state in _states.Values)
        {
            var (isIntact, error) = CheckAndRestore(state);
            if (isIntact)
            {
                _failed.Remove(state.Description);
                continue;
            }

            if (error is null)
                _failed.Remove(state.Description);
            else if (!_failed.Add(state.Description))
                continue;
            events.Report(new KernelDriftEvents.Drift(state.Description, error));
        }
    }

    private static (bool IsThere, string? Refusal) CheckAndRestore(KernelState state)
    {
        try
        {
            if (state.IsIntact())
                return (true, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException)
        {
            return (true, null);
        }

        try
        {
            // Check again after restoring. If the kernel does not keep the value, the loss would otherwise be reported again at every
            // interval.
            return (false, state.Restore() ?? (state.IsIntact() ? null : "the kernel accepts the change but does not keep it"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException)
        {
            return (false, e.Message);
        }
    }
}
