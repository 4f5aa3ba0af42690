using System.Globalization;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Intent;

/// <summary>
/// Applies the states and weights of addresses and hosts to the servers that have them. Of the commands for a server, its address and its
/// host, the latest decides, except that a server stays in maintenance. Pure.
/// </summary>
/// <param name="settings">The effective settings.</param>
internal sealed class AddressStates(NodeConfiguration settings, OperatorIntent intent)
{
    /// <summary>Returns the key for an address, a host or a DNS name, however the operator has spelled it.</summary>
    public static IntentKey KeyOf(string address) =>
        new(IntentKey.AddressState, (address.EndsWith(']') ? address.Trim('[', ']') : address).ToLowerInvariant());

    /// <summary>The keys of all address states that apply to a server.</summary>
    public static IEnumerable<IntentKey> KeysOf(ServerSettings server) =>
        new[] { server.Address, server.Host, server.DnsName }.OfType<string>().Select(KeyOf);

    public static IntentKey OwnKeyOf(string backend, ServerSettings server) => new(IntentKey.ServerState, $"{backend}/{server.Name}");

    public AdminState StateOf(string backend, ServerSettings server) =>
        AdminStates.Parse(FindDeciding(backend, server)?.Value) ?? OwnStateOf(backend, server);

    /// <summary>Returns the overrides, with the states and weights that servers get from their addresses or nodes.</summary>
    public OverrideTable ToOverrides()
    {
        var states = WithStates().Entries;
        return new(states.SetItems(
            from backend in intent.AddressWeights.IsEmpty ? [] : settings.Backends
            where backend.Balance != BalanceAlgorithm.User
            from server in backend.Servers
            let weight = FindLatestWeight(backend.Name, server)
            where weight is { Value.Length: > 0, HasValidValue: true } && !FollowsSite(backend.Name, server)
            let entry = states.GetValueOrDefault((backend.Name, server.Name))
                ?? new TrafficOverride(backend.Name, server.Name, TrafficOverride.NoState, 0, weight.Stamp, weight.Node)
            select KeyValuePair.Create(entry.Key, entry with { Weight = int.Parse(weight.Value, CultureInfo.InvariantCulture) })));
    }

    /// <summary>Returns the latest weight of a server's address or host, or null if it has none or its own is no older.</summary>
    public IntentEntry? FindLatestWeight(string backend, ServerSettings server)
    {
        // A tombstone counts too, because it restores the configured weight.
        var latest = KeysOf(server).Select(FindWeight).MaxBy(entry => entry?.Stamp);
        var own = intent.Entries.GetValueOrDefault(OwnKeyOf(backend, server) with { Kind = IntentKey.ServerWeight });
        return own?.Stamp >= latest?.Stamp ? null : latest;

        IntentEntry? FindWeight(IntentKey key) => intent.Entries.GetValueOrDefault(key with { Kind = IntentKey.AddressWeight });
    }

    private OverrideTable WithStates() => new(intent.Overrides.Entries.SetItems(
        from each in FindOverridden().Concat(FindDrainedWithNode()).Concat(FindDrainedWithGrace()).Concat(FindOwnGraces())
        let weight = intent.Overrides.WeightOf(each.Backend, each.Server.Name, TrafficOverride.AsConfigured)
        let entry = new TrafficOverride(each.Backend, each.Server.Name, each.By.Value, weight, each.By.Stamp, each.By.Node)
        {
            IsNodeDrain = IsDrainedWithNode(each.Backend, each.Server),
            HasGrace = each.By.Kind == IntentKey.AddressGrace,
        }
        select KeyValuePair.Create(entry.Key, entry)));

    /// <summary>The servers that have another state than their own entries give them.</summary>
    private IEnumerable<(string Backend, ServerSettings Server, IntentEntry By)> FindOverridden() =>
        from backend in intent.Addresses.IsEmpty ? [] : settings.Backends
        from server in backend.Servers
        let entry = FindDeciding(backend.Name, server)
        where entry is not null && AdminStates.Parse(entry.Value) != OwnStateOf(backend.Name, server)
        select (backend.Name, server, entry);

    /// <summary>Returns the latest address state of a server, or null if it has none or its own state is later.</summary>
    public IntentEntry? FindLatest(string backend, ServerSettings server)
    {
        var latest = KeysOf(server).Select(Find).MaxBy(entry => entry?.Stamp);
        return Find(OwnKeyOf(backend, server))?.Stamp > latest?.Stamp ? null : latest;
    }

    public bool IsDrainedWithNode(string backend, ServerSettings server) =>
        server.Node is { } node && intent.Drains.Contains(node) && StateOf(backend, server) == AdminState.Ready;

    private IEnumerable<(string Backend, ServerSettings Server, IntentEntry By)> FindDrainedWithNode() =>
        from node in intent.Drains
        let drain = intent.Entries[new IntentKey(IntentKey.Drain, node)] with { Value = AdminState.Drain.ToKeyword() }
        from backend in settings.Backends
        from server in backend.Servers
        where server.Node == node && IsDrainedWithNode(backend.Name, server)
        select (backend.Name, server, drain);

    private IEnumerable<(string Backend, ServerSettings Server, IntentEntry By)> FindDrainedWithGrace() =>
        from drain in intent.Addresses
        let grace = Find(drain.Key with { Kind = IntentKey.AddressGrace })
        where grace?.Stamp >= drain.Stamp
        from backend in settings.Backends
        from server in backend.Servers
        where KeysOf(server).Contains(drain.Key) && StateOf(backend.Name, server) == AdminState.Drain
        where !(Find(OwnKeyOf(backend.Name, server))?.Stamp > grace.Stamp)
        select (backend.Name, server, grace);

    private IEnumerable<(string Backend, ServerSettings Server, IntentEntry By)> FindOwnGraces() =>
        from grace in intent.Entries.Values
        where grace is { Kind: IntentKey.AddressGrace, Value.Length: > 0 }
        where Find(grace.Key with { Kind = IntentKey.ServerState })?.Stamp <= grace.Stamp
        let names = grace.Subject.Split('/', 2)
        let server = ServiceMap.Of(settings).FindServer(names[0], names[^1])
        where server is not null && StateOf(names[0], server) == AdminState.Drain
        select (names[0], server, grace);

    private IntentEntry? FindDeciding(string backend, ServerSettings server) => OwnStateOf(backend, server) switch
    {
        AdminState.Maint => null,
        AdminState.Ready when FollowsSite(backend, server) => null,
        _ => FindLatest(backend, server),
    };

    private bool FollowsSite(string backend, ServerSettings server)
    {
        var map = ServiceMap.Of(settings);
        return map.FindBackend(backend)?.SharesServersOf is { } pool && map.FindServer(pool, server.Name)?.Address == server.Address;
    }

    private AdminState OwnStateOf(string backend, ServerSettings server) => intent.Overrides.StateOf(backend, server.Name, server.Disabled);

    private IntentEntry? Find(IntentKey key) => intent.Entries.GetValueOrDefault(key) is { Value.Length: > 0 } entry ? entry : null;
}
