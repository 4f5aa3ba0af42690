using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Tracks since when each server of a backend has been up, draining or down; for display only. A health check supplies its own timestamp.
/// This class records the time of states that override the check: a state set by an agent, or an unresolved host name.
/// </summary>
internal sealed class ServerStateTimes(BackendSettings backend, HealthStateStore memory, TimeProvider time)
{
    private readonly DateTimeOffset _started = time.GetUtcNow();

    /// <summary>Records the current state and returns when it began.</summary>
    /// <param name="isOverridden">True if the state does not come from the check.</param>
    /// <param name="checkSince">When the check's current result began, or null if it has none.</param>
    public DateTimeOffset Update(ServerSettings server, HealthState state, bool isOverridden, DateTimeOffset? checkSince)
    {
        var known = checkSince ?? _started;
        if (state == HealthState.Starting)
            return known;

        var before = memory.Times.Get(backend.Name, server.Name);
        var isSame = before is not null && (before.IsUsable, before.AcceptsNewSessions) == (state.IsUsable(), state.AcceptsNewSessions());
        var since = isSame && (isOverridden || before!.IsOverridden || before.CheckSince == checkSince) ? before!.Since
            : isOverridden || before is { IsOverridden: true } ? time.GetUtcNow()
            : known;
        var now = new ServerStateTime(state.IsUsable(), state.AcceptsNewSessions(), since, isOverridden, checkSince);
        if (now != before)
            memory.Times.Set(backend.Name, server, now);
        return since;
    }
}

/// <summary>When a server entered its current state. Kept across reloads.</summary>
/// <param name="IsOverridden">The state comes from an agent or from a missing address.</param>
/// <param name="CheckSince">When the check's result at that time began, or null if there was none.</param>
internal sealed record ServerStateTime(
    bool IsUsable, bool AcceptsNewSessions, DateTimeOffset Since, bool IsOverridden, DateTimeOffset? CheckSince);
