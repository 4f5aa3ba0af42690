using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Upgrade;

/// <summary>Runs the upgrades that the operator or a peer requests, one at a time. One per process. Thread-safe.</summary>
/// <param name="inherited">Null at a normal start. Otherwise the agent is busy until <see cref="End(string)"/>.</param>
internal sealed partial class UpgradeAgent(
    NodeUpgrader upgrader, NodePause pause, Reloader reloader, RolloutService rollouts, NodeHandoff? inherited, ILogger logger)
    : IUpgradeAgent
{
    public const string Busy = "another upgrade is in progress";

    // Keeps a response within the size of a cluster message.
    private const int MaxUnserved = 300;

    private readonly Lock _gate = new();
    private volatile UpgradeState _state = new() { IsBusy = inherited is not null, Attempt = inherited?.Attempt ?? Guid.Empty };

    public bool IsBusy => _state.IsBusy;

    /// <inheritdoc cref="PbmServer.Upgrade"/>
    public async Task<string?> RunAsync(UpgradeCall call)
    {
        if (!TryBegin(Guid.Empty))
            return Busy;
        try
        {
            return call.IsForCluster ? await UpgradeClusterAsync(call) : await upgrader.RunAsync(call);
        }
        catch (Exception e) when (e is RevisionException or RejoiningException or TimeoutException or Akka.Actor.AskTimeoutException)
        {
            if (call.IsDryRun)
                return e.Message;
            LogStopped(logger, e.Message);
            return $"{e.Message}\nThe remaining nodes were not upgraded. Run the command again to continue.";
        }
        catch (IOException)
        {
            LogStopped(logger, "the command was interrupted");
            throw;
        }
        finally
        {
            End(null);
        }
    }

    public async Task<UpgradeState> HandleAsync(UpgradeRequest request)
    {
        if (request is UpgradeRequest.Inspect)
            return new UpgradeState { Vips = (await pause.GetOutlookAsync()).Movable.Length, Unserved = await FindUnservedAsync() };
        if (request is UpgradeRequest.Try trial && TryBegin(trial.Attempt))
            _ = EndAfterAsync(() => TryAsync(upgrader.StartCommand, trial.Release));
        if (request is UpgradeRequest.Run run && TryBegin(run.Attempt))
        {
            var call = new UpgradeCall(upgrader.StartCommand, -1, _ => Task.CompletedTask) { Release = run.Release, Attempt = run.Attempt };
            _ = EndAfterAsync(async () => new UpgradeState { Failure = await upgrader.RunAsync(call) });
        }

        return _state;
    }

    /// <summary>Records the result of the current attempt.</summary>
    public void End(string? failure) => _state = _state with { IsBusy = false, Failure = failure };

    private bool TryBegin(Guid attempt)
    {
        lock (_gate)
        {
            if (_state.IsBusy)
                return false;
            _state = new UpgradeState { IsBusy = true, Attempt = attempt };
            return true;
        }
    }

    private async Task EndAfterAsync(Func<Task<UpgradeState>> attempt)
    {
        try
        {
            _state = await Task.Run(attempt) with { Attempt = _state.Attempt };
        }
        catch (Exception e)
        {
            End(e.Message);
        }
    }

    private async Task<UpgradeState> TryAsync(string[] program, string release)
    {
        var trial = await upgrader.TryAsync(program, release);
        var isCurrent = trial.Program == OwnProgram.Description && !await upgrader.Libraries.IsOutdatedAsync();
        return isCurrent ? new() { IsCurrent = true } : new() { Failure = trial.Failure };
    }

    /// <summary>This node goes last, because its handoff carries the operator's connection.</summary>
    private async Task<string?> UpgradeClusterAsync(UpgradeCall call)
    {
        var self = reloader.Current.Services.Node.Name;
        var members = await RequireAllMembersAsync(call);
        await call.ReportAsync($"Testing {call.Release} on {NamesOf(members)}.");
        var own = await TryAsync(call.Program, call.Release!);
        if (own.Failure is { } failure)
            throw new RevisionException($"{self}: {failure}");

        var upgrade = new ClusterUpgrade(rollouts.Network, members, call.Release!, call.ReportAsync, TimeProvider.System)
        {
            IsDryRun = call.IsDryRun,
        };
        await upgrade.UpgradePeersAsync(self);
        return await upgrade.AnnounceAsync(self, own) ? await upgrader.RunAsync(call) : null;
    }

    private async Task<IReadOnlyList<ClusterNode>> RequireAllMembersAsync(UpgradeCall call)
    {
        if (await pause.FindRivalAsync() is { } rival)
            throw new RevisionException(rival);

        var roster = await rollouts.Node.GetRosterAsync(reloader.Current.Services);
        var members = rollouts.Network.Members;
        if (roster.Expected.Except(members).ToList() is [_, ..] missing)
            throw new RevisionException($"not reachable: {NamesOf(missing)}. Use haactors node forget for a node that will not return.");
        if (reloader.Current.Admin.Apply is not null)
            await rollouts.Coordinator.GetLatestHistoryAsync();
        if (roster.Stopped.Count > 0)
            await call.ReportAsync($"These nodes are stopped, and will start with their installed program: {NamesOf(roster.Stopped)}");
        return members;
    }

    // Whether requests succeed is undecided whenever there are only a few.
    private async Task<string[]> FindUnservedAsync() =>
    [
        .. (await rollouts.Node.GetServiceStatesAsync(reloader.Current.Services))
            .Where(each => each.Value != ServiceState.Served)
            .Where(each => each.Value == ServiceState.Down || !each.Key.StartsWith(ServiceStates.RequestsPrefix, StringComparison.Ordinal))
            .Select(each => each.Key).Order(StringComparer.Ordinal).Take(MaxUnserved),
    ];

    private static string NamesOf(IEnumerable<ClusterNode> nodes) => string.Join(", ", nodes.Select(node => node.Name));

    [LoggerMessage(LogLevel.Warning, "the upgrade of the cluster has stopped: {Reason}")]
    private static partial void LogStopped(ILogger logger, string reason);
}
