using System.Collections.Immutable;
using HaActors.Actors;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Rollout;

/// <summary>Provides a rollout with this node's state, read from the same tables as pbm's show commands.</summary>
internal sealed class RolloutNode(GuardianLink guardian, NodeServices services) : IRolloutNode
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // A silent worker must not fail a rollout.
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(3);

    public async Task<ClusterRoster> GetRosterAsync(NodeConfiguration settings)
    {
        List<ClusterNode> expected = [.. (await GetNodesAsync()).Rows.Select(row => new ClusterNode(row.Name, row.Address))];
        var marks = services.Intent.Current.Forgotten;
        var known = services.Memory.Roster.Select(member => new ClusterNode(member.Name, member.Endpoint))
            .Concat(services.Memory.Absent.Entries.Values.Select(absence => new ClusterNode(absence.Node, absence.Address)));
        var roster = new ClusterRoster(expected, [], [.. marks.SelectMany(mark => new[] { mark.Node, mark.Address })]);
        // Another machine may have taken the address of a forgotten node, so only names are compared.
        var stopped = known.OrderBy(node => node.Name == node.Endpoint)
            .ExceptBy(expected.Select(node => node.Name).Concat(roster.Forgotten), node => node.Name)
            .ExceptBy(expected.Select(node => node.Endpoint), node => node.Endpoint);
        return roster with { Stopped = [.. stopped] };
    }

    public async Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(NodeConfiguration settings) =>
        ServiceStates.Compute(settings, await GetServiceAsync());

    public async Task<WatchedServices> WatchAsync(NodeConfiguration settings, IReadOnlySet<string> changed) =>
        ServiceStates.Watch(settings, await GetServiceAsync(), new(services.Alerts.Read().Values, services.Alerts.Now), changed);

    public async Task<ImmutableArray<ScriptCounters>> ReadScriptsAsync()
    {
        await Task.WhenAny(services.DataPlane.RefreshCountersAsync(), Task.Delay(CountTimeout));
        return services.DataPlane.Counters.Scripts ?? [];
    }

    // The worker runs them, because the node itself has no sandbox.
    public Task<ImmutableArray<ExampleResult>> TestScriptsAsync(ImmutableArray<ScriptEntry> scripts)
    {
        var maps = FileSnapshot.Record(() =>
        {
            foreach (var map in scripts.SelectMany(entry => entry.Script.Maps))
                TextFormat.Parse($"%[src,map({map.File})]");
            DownloadedCondition.ReadFiles(scripts.SelectMany(entry => entry.Script.ListDownloads()));
        });
        return services.DataPlane.AskAsync(new ProxyQuery.TestScripts(scripts, maps.Contents));
    }

    public async Task<IEnumerable<string>> PredictMovesAsync(NodeConfiguration next)
    {
        var moves = await guardian.AskAsync<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf("", "") { Settings = next }, Timeout);
        return moves.Failure is { } failure
            ? [$"unknown: {failure}"]
            : moves.Rows.Select(Describe);

        // A new VIP starts on the first node that has it, and stays there if that is as good.
        static string Describe(AdminMessages.WhatIfRow move) => move.From.Length == 0
            ? $"{move.Vip}: (new) -> {move.To} ({move.Reason}), or another eligible node"
            : $"{move.Vip}: {move.From} -> {move.To} ({move.Reason})";
    }

    public Task<int?> PredictClosuresAsync(MailboxSettings next) =>
        MailboxConsole.CountClosuresAsync(query => guardian.AskAsync<MailboxMessages.SessionCount>(query, CountTimeout), next);

    public IEnumerable<string> PredictOrphanedCommands(NodeConfiguration current, NodeConfiguration next) =>
        OrphanedCommands.Predict(current, next, services.Intent.Current);

    public async Task<IEnumerable<string>> FindVipConflictsAsync() =>
        from problem in (await guardian.AskAsync<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance, Timeout)).Rows
        where problem.Kind is ProblemKind.IdClash or ProblemKind.AddressInUse or ProblemKind.SeveralOwners
        select problem.Text;

    public void RecordEvent(string text) => guardian.Tell(new EventMessages.CommandExecuted("config", text));

    private Task<StatusMessages.ServiceReport> GetServiceAsync() =>
        guardian.AskAsync<StatusMessages.ServiceReport>(new StatusMessages.GetService(), Timeout);

    private Task<AdminMessages.NodeTable> GetNodesAsync() =>
        guardian.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance, Timeout);
}
