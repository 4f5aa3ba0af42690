using HaActors.Config;
using HaActors.Host.Admin.Rollout;
using HaActors.Host.Revisions;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Runs <see cref="StartupRevision"/> over a temporary actor system. The node's own actor system cannot be used, because starting it would
/// also start the VIPs before the configuration is up to date.
/// </summary>
internal static partial class StartupCatchUp
{
    /// <param name="own">The node's own file, without errors.</param>
    public static async Task<ConfigResult> RunAsync(ConfigResult own, HaConfigReader reader, ILoggerFactory logs)
    {
        var settings = own.Settings!;
        if (settings.Admin.Apply is null)
            return own;

        var probes = await Task.WhenAll(settings.Cluster.Seeds.Select(ClusterDiscovery.ProbePortAsync));
        List<RolloutPeer> running =
            [.. settings.Cluster.Seeds.Where((_, index) => probes[index].Listens).Select(seed => new RolloutPeer($"{seed}", $"{seed}"))];
        await using var client = running.Count == 0 ? null : new ClusterQueryClient(settings, logs);
        var store = RevisionStore.OpenInStateFolder(settings.Cluster.Name);
        var result = await StartupRevision.LoadAsync(own, reader, store, new AkkaRolloutNetwork(() => client!.System), running);
        if (result.Overlay is not null)
            LogRevision(logs.CreateLogger("host"), store!.History.Head.Number);
        return result;
    }

    [LoggerMessage(LogLevel.Information, "starting with cluster revision {Revision}; only node-local keys are read from this node's file")]
    private static partial void LogRevision(ILogger logger, int revision);
}
