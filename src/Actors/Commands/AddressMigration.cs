using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Commands;

/// <summary>
/// Converts the entries per backend that releases before 0.5 have stored into the state of an address. No step changes the state of a
/// server, and the new entries lose against any later command. Pure.
/// </summary>
/// <param name="settings">The effective settings.</param>
internal sealed class AddressMigration(NodeConfiguration settings, OperatorIntent intent)
{
    private const string Drain = "drain";

    private readonly AddressStates _states = new(settings, intent);
    private readonly ServiceMap _map = ServiceMap.Of(settings);

    /// <summary>
    /// Returns the next step towards one entry per drained address. Call it only when all nodes have the same entries, because the
    /// entries per backend must not go before their replacement has arrived.
    /// </summary>
    public ImmutableArray<IntentEntry> Compact()
    {
        var drains = intent.Addresses.Where(entry => entry.Value == Drain).ToList();
        var next = drains.Where(IsUndone).Select(Unset).ToList();
        var ofServers = intent.Entries.Values.Where(entry => entry is { Kind: IntentKey.ServerState, Value: Drain });
        foreach (var command in ofServers.GroupBy(entry => (entry.Stamp, entry.Node)))
        {
            if (drains.Find(drain => (drain.Stamp, drain.Node) == command.Key) is { } address)
                next.AddRange(command.Where(entry => IsReplacedBy(entry, address)).Select(Unset));
            else if (FindDrainedAddress([.. command]) is { } key && !(intent.Entries.GetValueOrDefault(key)?.Stamp >= command.Key.Stamp))
                next.Add(Copy(command.First(), key));
        }

        return [.. next];
    }

    private static string BackendOf(IntentEntry entry) => entry.Subject.Split('/')[0];

    private ServerSettings? ServerOf(IntentEntry entry) => _map.FindServer(BackendOf(entry), entry.Subject.Split('/', 2)[^1]);

    // Later commands have put every server back into service, so nothing would show the drain until it hit a new site.
    private bool IsUndone(IntentEntry drain) => _map.SelectAddress(drain.Subject) is { Count: > 0 } servers
        && servers.All(each => _states.StateOf(each.Backend, each.Server) == AdminState.Ready);

    // Without its own entry, a disabled server would return to maintenance.
    private bool IsReplacedBy(IntentEntry entry, IntentEntry address) =>
        ServerOf(entry) is not { } server || (!server.Disabled && AddressStates.KeysOf(server).Contains(address.Key));

    // Only a command for an address reaches several sites. The entries of one site may be meant for that site alone.
    private IntentKey? FindDrainedAddress(List<IntentEntry> command)
    {
        var servers = command.Select(ServerOf).OfType<ServerSettings>().ToList();
        if (servers.Count == 0 || command.Select(BackendOf).DistinctBy(backend => _map.SiteOf(backend)?.Name ?? backend).Count() < 2)
            return null;

        return servers.SelectMany(server => AddressStates.KeysOf(server).Distinct()).CountBy(key => key)
            .Where(common => common.Value == servers.Count && IsOutOfService(common.Key.Subject))
            .Select(common => (IntentKey?)common.Key).FirstOrDefault();
    }

    private bool IsOutOfService(string address) => _map.SelectAddress(address)
        .All(each => _map.SharesServers(each.Backend) || _states.StateOf(each.Backend, each.Server) != AdminState.Ready);

    private IntentEntry Copy(IntentEntry source, IntentKey key) =>
        IntentEntry.CreateNext(intent.Entries.GetValueOrDefault(key), key, source.Value, source.Stamp, source.Node);

    private IntentEntry Unset(IntentEntry entry) => IntentEntry.CreateNext(entry, entry.Key, "", nowUnixMs: 0, settings.Node.Name);
}
