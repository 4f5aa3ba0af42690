using HaActors.Config;
using HaActors.Host.Downloads;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Runs <see cref="StartupRevision"/> over separate connections. The node's own actor system cannot be used, because starting it would
/// also start the VIPs before the configuration is up to date.
/// </summary>
internal static partial class StartupCatchUp
{
    /// <summary>Returns the configuration to start with. It has errors if this node cannot run the cluster's revision.</summary>
    /// <param name="stored">The loader's result. It may have errors that a newer revision corrects.</param>
    /// <param name="machine">Settings that are sufficient to contact the seeds.</param>
    public static async Task<ConfigResult> RunAsync(
        NodeLoader loader, HaConfigReader reader, ConfigResult stored, HostSettings machine, MemberRoster members, ILoggerFactory logs)
    {
        if (members.Current.IsRetired || machine.Admin.Apply is null)
            return stored;
        if (loader.StoreOf(machine.Cluster.Name) is not { } store)
            return ConfigResult.WithoutRevision(stored.Own!, $"needs a state folder; set {StateFolder.Variable}, as systemd does");
        try
        {
            await ContactSeedsAsync(machine, async (network, seeds) =>
            {
                var introduced = Task.WhenAll(seeds.Select(seed => network.IntroduceAsync(members, seed)));
                await Task.WhenAny(introduced, Task.Delay(Introductions.Wait));
                // A removed node must not fetch the private keys that have replaced its own.
                if (!members.Current.IsRetired)
                    await StartupRevision.CatchUpAsync(machine, store, network, seeds);
                await introduced;
            });
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return ConfigResult.WithoutRevision(stored.Own!, e.Message);
        }

        var isCurrent = stored.Settings is not null && (stored.Overlay?.Id ?? "") == store.History.Head.Bundle;
        var result = isCurrent ? stored : loader.Load(reader);
        if (result.Overlay is not null && !members.Current.IsRetired)
            LogRevision(logs.CreateLogger("host"), store.History.Head.Number);
        return result;
    }

    /// <summary>Fetches the newer copies of downloaded lists that running seeds have. It never contacts a list's source.</summary>
    public static async Task FetchListsAsync(HostSettings settings, CopyStore copies)
    {
        if (settings.Services.Downloads is not [_, ..] lists || settings.Cluster.IsStandalone)
            return;
        await ContactSeedsAsync(settings, (network, seeds) => new CopyExchange(copies).FetchAsync(lists, network.ToListPeers(() => seeds)));
    }

    /// <summary>Finds out whether this machine is the copy of a running node. See <see cref="MemberRoster.Displacement"/>.</summary>
    public static async Task ContactNamesakeAsync(HostSettings machine, MemberRoster members)
    {
        if (members is not { Namesake: { } namesake, Displacement: null, Current.IsRetired: false })
            return;
        var contact = machine with { Cluster = machine.Cluster with { Seeds = [namesake] } };
        await ContactSeedsAsync(contact, (network, seeds) => network.IntroduceAsync(members, seeds[0]));
    }

    /// <summary>
    /// Reports to the running seeds that this node cannot start with the cluster's revision. Their status would otherwise treat it as
    /// stopped on purpose.
    /// </summary>
    public static async Task ReportFailureAsync(ConfigResult read, HostSettings machine, string reason, ILoggerFactory logs)
    {
        if (read.Overlay is null)
            return;
        var report = new RolloutRequest.StartFailed(machine.Services.Node.Name, reason);
        try
        {
            await ContactSeedsAsync(machine, (network, seeds) => Task.WhenAll(seeds.Select(seed => network.SendAsync(seed, report))));
        }
        catch (Exception e)
        {
            // The cause of the failed start, such as a missing address, may also prevent the report. It must not hide that cause.
            LogNotReported(logs.CreateLogger("host"), e.GetBaseException().Message);
        }
    }

    private static async Task ContactSeedsAsync(HostSettings machine, Func<IRolloutNetwork, ClusterNode[], Task> exchange)
    {
        var seeds = machine.Cluster.Seeds.Remove(new HostPort($"{machine.Services.Node.Address}", machine.Cluster.Port));
        var probes = await Task.WhenAll(seeds.Select(ClusterDiscovery.ProbePortAsync));
        ClusterNode[] running = [.. seeds.Where((_, index) => probes[index].Listens).Select(seed => new ClusterNode($"{seed}", $"{seed}"))];
        if (running.Length == 0)
            return;
        await using var client = new ClusterQueryClient(machine);
        await exchange(client, running);
    }

    [LoggerMessage(LogLevel.Warning, "cannot report the failed start to the other nodes: {Reason}")]
    private static partial void LogNotReported(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "starting with cluster revision {Revision}; only node-local keys are read from this node's file")]
    private static partial void LogRevision(ILogger logger, int revision);
}
