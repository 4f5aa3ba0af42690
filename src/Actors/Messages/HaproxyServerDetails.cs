using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Messages;

/// <summary>The values of HAProxy's <c>show servers state</c> that its statistics have no column for.</summary>
/// <param name="InitialWeight">The configured weight (srv_iweight).</param>
/// <param name="AdminFlags">The bits of srv_admin_state.</param>
public sealed record HaproxyServerDetails(int InitialWeight, int AdminFlags)
{
    // The flag values come from enum srv_admin in HAProxy's include/haproxy/server-t.h.
    private const int ForcedMaintenance = 0x01;
    private const int InheritedMaintenance = 0x02;
    private const int ConfiguredMaintenance = 0x04;
    private const int ForcedDrain = 0x08;
    private const int InheritedDrain = 0x10;

    /// <param name="tables">The current state of the servers, by backend.</param>
    public static ImmutableDictionary<ServerName, HaproxyServerDetails> BuildAll(
        NodeConfiguration settings, IReadOnlyDictionary<string, HealthMessages.BackendChanged> tables)
    {
        var states = tables
            .SelectMany(table => table.Value.Servers, (table, server) => (new ServerName(table.Key, server.Server), server.Admin))
            .ToDictionary();
        return settings.Backends.SelectMany(backend => backend.Servers, (backend, server) =>
        {
            var name = new ServerName(backend.Name, server.Name);
            var inherited = server.Health.Track.IsEmpty ? AdminState.Ready : states.GetValueOrDefault(server.Health.Track[0]);
            var flags = FlagsOf(states.GetValueOrDefault(name), inherited) | (server.Disabled ? ConfiguredMaintenance : 0);
            return KeyValuePair.Create(name, new HaproxyServerDetails(server.Weight, flags));
        }).ToImmutableDictionary();
    }

    private static int FlagsOf(AdminState effective, AdminState inherited) => (effective, inherited) switch
    {
        (AdminState.Maint, AdminState.Maint) => InheritedMaintenance,
        (AdminState.Maint, AdminState.Drain) => ForcedMaintenance | InheritedDrain,
        (AdminState.Maint, _) => ForcedMaintenance,
        (AdminState.Drain, AdminState.Drain) => InheritedDrain,
        (AdminState.Drain, _) => ForcedDrain,
        _ => 0,
    };
}
