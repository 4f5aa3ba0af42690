using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Provides a rollout with this node's state, read from the same tables as pbm's show commands.</summary>
internal sealed class RolloutNode(GuardianLink guardian) : IRolloutNode
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task<IReadOnlyList<string>> GetKnownNodesAsync() => [.. (await GetNodesAsync()).Rows.Select(row => row.Name)];

    public async Task<IReadOnlyList<string>> GetStoppedSeedsAsync(ServiceSettings settings) =>
        [.. settings.Seeds.Except((await GetNodesAsync()).Rows.Select(row => row.Address))];

    public async Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(ServiceSettings settings) => StatesOf(
        settings,
        (await guardian.AskAsync<AdminMessages.VipTable>(AdminMessages.GetVips.Instance, Timeout)).Rows,
        (await guardian.AskAsync<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance, Timeout)).Rows);

    public async Task<IEnumerable<string>> PredictMovesAsync(ServiceSettings next)
    {
        var moves = await guardian.AskAsync<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf("", "") { Settings = next }, Timeout);
        return moves.Failure is { } failure
            ? [$"unknown: {failure}"]
            : moves.Rows.Select(move => $"{move.Vip}: {(move.From.Length == 0 ? "(new)" : move.From)} -> {move.To} ({move.Reason})");
    }

    public void RecordEvent(string text) => guardian.Tell(new EventMessages.CommandExecuted("config", text));

    internal static Dictionary<string, ServiceState> StatesOf(
        ServiceSettings settings, IEnumerable<AdminMessages.VipRow> vips, IEnumerable<AdminMessages.ServerRow> servers)
    {
        var states = new Dictionary<string, ServiceState>();
        var owned = vips.Where(vip => vip.Owner.Length > 0).Select(vip => vip.Name).ToHashSet();
        foreach (var (vip, prefix) in settings.Vips.SelectMany(vip => vip.Addresses, (vip, prefix) => (vip.Name, prefix)))
            states[$"address {prefix.Address}"] = owned.Contains(vip) ? ServiceState.Served : ServiceState.Undecided;

        var byBackend = servers.ToLookup(server => server.Backend, StateOf);
        foreach (var backend in settings.Backends)
            states[$"backend {backend.Name}"] = byBackend[backend.Name].DefaultIfEmpty(ServiceState.Undecided).Min();

        // Give each frontend the state of its backend, so that the rollout notices if a frontend was switched to a new backend that does
        // not work.
        foreach (var frontend in settings.Frontends)
            states[$"frontend {frontend.Name}"] = states.GetValueOrDefault($"backend {frontend.Backend}", ServiceState.Served);
        return states;
    }

    private Task<AdminMessages.NodeTable> GetNodesAsync() =>
        guardian.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance, Timeout);

    private static ServiceState StateOf(AdminMessages.ServerRow server) => server switch
    {
        { Admin: not "ready" } or { State: "draining" or "standby" } or { State: "down", Check.Length: > 0 } => ServiceState.Down,
        { State: "starting" or "going-up" or "going-down" or "down" } or { Weight: 0 } => ServiceState.Undecided,
        _ => ServiceState.Served,
    };
}
