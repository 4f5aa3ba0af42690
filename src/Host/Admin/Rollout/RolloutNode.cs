using HaActors.Actors;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Provides a rollout with this node's state, read from the same tables as pbm's show commands.</summary>
internal sealed class RolloutNode(GuardianLink guardian, NodeServices services) : IRolloutNode
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task<SiteRoster> GetRosterAsync(ServiceSettings settings)
    {
        List<SiteNode> expected = [.. (await GetNodesAsync()).Rows.Select(row => new SiteNode(row.Name, row.Address))];
        var marks = services.Intent.Current.Forgotten;
        var former = services.Memory.Absent.With(marks).Entries.Values.ToList();
        // A node that has returned and stopped again has a later entry, and counts again.
        List<string> forgotten = [.. former.Intersect(marks).Select(AddressOf).Except(former.Except(marks).Select(AddressOf))];
        var stopped = former.Select(absence => new SiteNode(absence.Node, absence.Address))
            .Concat(settings.Seeds.Select(seed => new SiteNode(seed, seed)))
            .ExceptBy(expected.Select(node => node.Endpoint).Concat(forgotten), node => node.Endpoint)
            .ExceptBy(expected.Select(node => node.Name), node => node.Name);
        return new SiteRoster(expected, [.. stopped], forgotten);

        static string AddressOf(Absence absence) => absence.Address;
    }

    public async Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(ServiceSettings settings) =>
        ServiceStates.Compute(settings, await guardian.AskAsync<StatusMessages.ServiceReport>(new StatusMessages.GetService(), Timeout));

    public async Task<IEnumerable<string>> PredictMovesAsync(ServiceSettings next)
    {
        var moves = await guardian.AskAsync<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf("", "") { Settings = next }, Timeout);
        return moves.Failure is { } failure
            ? [$"unknown: {failure}"]
            : moves.Rows.Select(move => $"{move.Vip}: {(move.From.Length == 0 ? "(new)" : move.From)} -> {move.To} ({move.Reason})");
    }

    public IEnumerable<string> PredictOrphanedCommands(ServiceSettings current, ServiceSettings next) =>
        OrphanedCommands.Predict(current, next, services.Intent.Current);

    public void RecordEvent(string text) => guardian.Tell(new EventMessages.CommandExecuted("config", text));

    private Task<AdminMessages.NodeTable> GetNodesAsync() =>
        guardian.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance, Timeout);
}
