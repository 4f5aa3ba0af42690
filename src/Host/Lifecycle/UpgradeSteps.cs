using HaActors.Host.Admin;
using HaActors.Host.Rollout;
using HaActors.Host.Upgrade;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>The steps of a start that take over from the previous program and prepare for the next. They need a whole process.</summary>
/// <param name="arrival">Null unless an upgrade started this program.</param>
internal sealed class UpgradeSteps(NodeParts parts, UpgradeArrival? arrival, ILogger logger)
{
    public void Inherit(NodePause pause)
    {
        if (arrival?.Handoff.Pause is { } paused)
            pause.Inherit(paused);
    }

    /// <param name="failure">Why the listeners are not open, or null.</param>
    /// <returns>Null once the node serves, otherwise an error message.</returns>
    public async Task<string?> TakeOverAsync(NodePause pause, string? failure)
    {
        if (arrival is null)
            return failure;

        // The rules of the relay must list all peers from the first update on.
        var paused = arrival.Handoff.Pause;
        if (failure is null)
        {
            await Task.WhenAll(
                UpgradeArrival.WaitForChecksAsync(parts), paused is null ? Task.CompletedTask : pause.WaitUntilSettledAsync());
        }

        if (arrival.Commit(parts, failure) is { } refusal)
            return refusal;
        if (paused is not null)
            await pause.ResumeRelayAsync(paused);
        arrival.ReleaseInherited();
        return null;
    }

    public void Abandon() => arrival?.Abandon();

    public void AcceptUpgrades(IRunningNode node, NodePause pause, AdminEndpoints admin, RolloutService rollouts)
    {
        var upgrader = new NodeUpgrader(parts, node, pause, OwnProgram.FindStartCommand(arrival?.Handoff), logger);
        var agent = new UpgradeAgent(upgrader, pause, parts.Reloader, rollouts, arrival?.Handoff, logger);
        admin.AcceptUpgrades(agent.RunAsync, upgrader.Libraries.RunAsync);
        rollouts.AcceptUpgrades(agent);
        _ = arrival?.CompleteAsync(pause, agent.End, rollouts.ListOutdatedFilesAsync, logger);
    }
}
