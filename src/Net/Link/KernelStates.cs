using HaActors.Net.Native;

namespace HaActors.Net.Link;

/// <summary>Something that this process has set in the kernel and needs there for a while.</summary>
/// <param name="What">For the operator; no two have the same.</param>
/// <param name="IsThere">Whether it is still as it was set. What cannot be read has gone as a whole, which is for others to mend.</param>
/// <param name="Set">Sets it again; null, or why that is not possible.</param>
internal sealed record KernelState(string What, Func<bool> IsThere, Func<string?> Set);

/// <summary>
/// Looks after what one thread has set in the kernel: other programs may take it away, as a reload of the packet filter or of sysctl.conf does. It is
/// set again, and told once. The thread calls <see cref="Check"/> every <see cref="Interval"/> while there is something.
/// </summary>
internal sealed class KernelStates(SystemNews news)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, KernelState> _states = [];
    private readonly HashSet<string> _refused = [];

    public bool IsEmpty => _states.Count == 0;

    public void Keep(KernelState state) => _states[state.What] = state;

    public void Forget(string what)
    {
        _states.Remove(what);
        _refused.Remove(what);
    }

    public void Check()
    {
        foreach (var state in _states.Values)
        {
            var (isThere, refusal) = Look(state);
            if (isThere)
            {
                _refused.Remove(state.What);
                continue;
            }

            if (refusal is null)
                _refused.Remove(state.What);
            else if (!_refused.Add(state.What))
                continue;
            news.Tell(new SystemNews.Loss(state.What, refusal));
        }
    }

    private static (bool IsThere, string? Refusal) Look(KernelState state)
    {
        try
        {
            if (state.IsThere())
                return (true, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException)
        {
            return (true, null);
        }

        try
        {
            // Without the second check, a value that the kernel does not keep would be reported at every interval.
            return (false, state.Set() ?? (state.IsThere() ? null : "the kernel accepts the change but does not keep it"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException)
        {
            return (false, e.Message);
        }
    }
}
