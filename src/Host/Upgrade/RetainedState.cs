using System.Text.Json;
using HaActors.Actors;
using HaActors.Actors.Model;
using HaActors.Host.State;
using HaActors.Net.Health.Databases;
using HaActors.Net.Health.Factory;
using HaActors.Net.Names;

namespace HaActors.Host.Upgrade;

/// <summary>
/// What a node has learned about its servers and clients, and keeps across a reload. An upgrade passes it on, so that the new program, or
/// the previous one after a rollback, continues as after a reload. Property names are JSON keys.
/// </summary>
/// <param name="Health">Check results, agents' states, slow starts and chosen primaries.</param>
/// <param name="Templates">In the format of their file, which a node without a state folder does not have.</param>
/// <param name="Discovered">Likewise.</param>
internal sealed record RetainedState(string Health, ResolvedName[] Names, byte[] Templates, byte[] Discovered, SharedTicketKey[] TicketKeys)
{
    public ReplicaFreshness[]? Replicas { get; init; }

    public static RetainedState Capture(NodeServices services, HostNames names) => new(
        services.HealthStates.Export(),
        names.Export(),
        new TemplateFormat().Encode(names.Templates.GetUsedAssignments()),
        new DiscoveryFormat().Encode([.. services.Discovered.All]),
        [.. services.TicketKeys.Export()])
    {
        Replicas = (services.Probes as ProbeFactory)?.ExportReplicas(),
    };

    /// <summary>Call it before the actors start. The names are imported earlier, before their first lookup.</summary>
    /// <exception cref="JsonException">The state is of another format.</exception>
    /// <exception cref="InvalidDataException">The same.</exception>
    public void Restore(NodeServices services)
    {
        services.HealthStates.Import(Health);
        foreach (var assignment in new TemplateFormat().Decode(Templates))
            services.Templates.Merge(assignment);
        foreach (var list in new DiscoveryFormat().Decode(Discovered))
            services.Discovered.Set(list);
        services.TicketKeys.Merge(TicketKeys);
        (services.Probes as ProbeFactory)?.ImportReplicas(Replicas ?? []);
    }
}
