using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Intent;

/// <summary>
/// Stores which drained servers are or were canaries. A mark has the ID of its run. The server stays drained in the stored state, and gets
/// clients only while a node has a lease of that run in memory, so no failure can leave it in service. Without the lease, the mark keeps
/// sticky clients away too. Pure.
/// </summary>
/// <param name="settings">The effective settings.</param>
internal sealed class CanaryMarks(NodeConfiguration settings, OperatorIntent intent)
{
    // Replaces the ID if an operator drains the server again. It then does not serve as the last resort either.
    private const string Stopped = "stopped";

    private readonly AddressStates _states = new(settings, intent);

    public static IntentKey KeyOf(ServerName server) => new(IntentKey.Canary, $"{server.Backend}/{server.Server}");

    public bool IsDrained(ServerName name) => ServiceMap.Of(settings).FindServer(name.Backend, name.Server) is { } server
        && _states.StateOf(name.Backend, server) == AdminState.Drain;

    /// <summary>False if a command or a new configuration has taken one of the servers from the run.</summary>
    public bool AreIntact(string run, IEnumerable<ServerName> servers) =>
        servers.All(server => intent.ValueOf(KeyOf(server)) == run && IsDrained(server));

    /// <summary>Returns what a command for the state of some servers does to their marks.</summary>
    public IEnumerable<IntentValue> OnNewState(IEnumerable<(string Backend, ServerSettings Server)> servers, AdminState? state) =>
        from each in state is null ? [] : servers
        let name = new ServerName(each.Backend, each.Server.Name)
        where intent.ValueOf(KeyOf(name)).Length > 0
        select new IntentValue(KeyOf(name), state == AdminState.Drain && IsDrained(name) ? Stopped : "");

    /// <summary>Adds the role of each marked server to its override.</summary>
    public OverrideTable Apply(OverrideTable overrides, ImmutableArray<CanaryShare> leases) => new(overrides.Entries.SetItems(
        from mark in intent.Canaries
        let names = mark.Subject.Split('/', 2)
        let entry = overrides.Entries.GetValueOrDefault((names[0], names[^1]))
        where entry is { State: "drain", IsNodeDrain: false }
        let node = ServiceMap.Of(settings).FindServer(entry.Backend, entry.Name)?.Node
        let share = node is not null && intent.Drains.Contains(node) ? null : leases.FirstOrDefault(lease => lease.Run == mark.Value)
        select KeyValuePair.Create(entry.Key, entry with { Canary = new CanaryRole(share, IsLastResort: mark.Value != Stopped) })));
}
