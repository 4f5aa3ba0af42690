using HaActors.Host.Admin.Management;
using HaActors.Host.Worker;
using HaActors.Net.Native;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Upgrade;

/// <summary>What an upgrade needs from the node's life cycle.</summary>
internal interface IRunningNode
{
    bool IsStopping { get; }

    /// <summary>Whether another node or router may take the VIPs while this node sends no adverts.</summary>
    Task<bool> MayHaveSuccessorAsync();

    /// <summary>Leaves a cluster that has other members. The node rejoins if the upgrade fails.</summary>
    Task LeaveClusterAsync();
}

/// <summary>
/// The first half of an upgrade: checks that it loses nothing, and executes the new program. <see cref="Takeover"/> is the second half.
/// </summary>
internal sealed partial class NodeUpgrader(NodeParts parts, IRunningNode node, ILogger logger)
{
    private const string Stopping = "the node is stopping";

    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Completes only if this program continues, with the reason. Calls must not overlap.</summary>
    public async Task<string> RunAsync(UpgradeCall call)
    {
        string failure;
        try
        {
            failure = await PrepareAsync(call) ?? await parts.Reloader.WithoutReloadsAsync(() => SwitchAsync(call));
        }
        catch (Exception e) when (e is LinuxException or IOException or TimeoutException)
        {
            failure = e.Message;
        }

        LogFailed(logger, failure);
        return $"{failure}\nThe node still runs {OwnProgram.Description}.";
    }

    private async Task<string?> PrepareAsync(UpgradeCall call)
    {
        await call.ReportAsync($"The node runs {OwnProgram.Description}.");
        if (await FindObstacleAsync() is { } obstacle)
            return obstacle;

        await call.ReportAsync($"Testing {call.Program[^1]} with the node's configuration.");
        if (await UpgradeTrial.RunAsync(call.Program) is { } failure)
            return failure;

        // Both programs then run the same settings, so the kernel's state fits the new one, and this one can start again if it must.
        var reload = await parts.Reloader.ReloadAsync();
        if (!reload.Ok)
            return $"the configuration must be reloaded first, which failed: {reload.Text}";
        if (reload.Changed != false)
            await call.ReportAsync($"Reloaded the configuration: {reload.Text}");
        return null;
    }

    private async Task<string> SwitchAsync(UpgradeCall call)
    {
        var notified = parts.Services.Notify.WhenIdle();
        if (await Task.WhenAny(notified, Task.Delay(NotifyTimeout)) != notified)
            return "a notify program is still running; try again later";
        if (await FindObstacleAsync() is { } obstacle)
            return obstacle;

        await call.ReportAsync("Starting the new program. The current worker serves meanwhile.");
        LogSwitching(logger, call.Program[^1]);
        await node.LeaveClusterAsync();
        try
        {
            parts.Detach(call.Client).PassTo([.. call.Program, .. OwnProgram.Arguments], () => node.IsStopping);
            return Stopping;
        }
        finally
        {
            parts.Reattach();
        }
    }

    private async Task<string?> FindObstacleAsync()
    {
        if (node.IsStopping)
            return Stopping;
        if (OwnProgram.Arguments is not ["node", ..])
            return "only a process that was started with haactors node can be upgraded";
        if (parts.Proxy.RetiredWorkers >= WorkerProxy.MaxRetiredWorkers)
            return $"{parts.Proxy.RetiredWorkers} workers of earlier upgrades still have connections; wait, or end them with pbm lb kill";
        if (parts.Forwarding.FindUpgradeObstacle() is { } obstacle)
            return $"{obstacle}; wait, or end them with pbm lb kill";

        // The others would see this process as ended, take its VIPs and reset their connections.
        var settings = parts.Reloader.Current.Services;
        if (settings.Vips.IsEmpty || !await node.MayHaveSuccessorAsync() || await IsDrainedAsync())
            return null;
        return "another node or router can take over the VIPs, so their connections would be reset. Run "
            + $"pbm node drain {settings.Node.Name} --wait first, and undrain the node afterwards (Rolling restart in docs/upgrade.md)";
    }

    private async Task<bool> IsDrainedAsync()
    {
        var settings = parts.Reloader.Current.Services;
        var services = parts.Services;
        var connections = await Task.WhenAll(settings.Vips.Select(services.Handover.CountConnectionsAsync));
        return services.Intent.Current.Drains.Contains(settings.Node.Name)
            && !settings.Vips.Any(vip => services.Relay.Serves(vip.Name))
            && connections.Sum() == 0;
    }

    [LoggerMessage(LogLevel.Information, "upgrading: executing {Program}; the worker and the VIPs stay")]
    private static partial void LogSwitching(ILogger logger, string program);

    [LoggerMessage(LogLevel.Warning, "the upgrade failed, and this program continues: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
