using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Actors.Commands;

/// <summary>Translates the commands that add and remove servers or change their addresses. Pure.</summary>
/// <param name="configured">The settings without discovered and added servers.</param>
/// <param name="effective">The settings including discovered and added servers.</param>
internal sealed class ServerCommands(NodeConfiguration configured, NodeConfiguration effective, OperatorIntent intent)
{
    public IntentCommand Add(ServerMessages.AddServer command)
    {
        var (backend, name) = (command.Backend, command.Server.Name);
        if (BackendOf(configured, backend) is not { } settings)
            return RefuseUnknownBackend(backend);
        if (settings.Balance == BalanceAlgorithm.User)
            return RefuseRoutedByUser(backend);
        if (Find(effective, backend, name) is not null && !IsAdded(backend, name))
            return RefuseNotAdded(backend, name, "Choose another name.");
        if (RuntimeServerValidator.Validate(configured, settings, command.Server.ToSettings(settings.ServerDefaults)) is { } error)
            return IntentCommand.Refused(error);

        // A new server must not inherit the state and weight of an earlier server of the same name.
        var stale = IsAdded(backend, name)
            ? []
            : BuildUnsetValues(backend, name, IntentKey.ServerState, IntentKey.ServerWeight, IntentKey.Canary);
        var server = command.Server.ToSettings(settings.ServerDefaults);
        // A weight that is given with the server is later than that of its address.
        if (command.Server.Weight is not null && new AddressStates(effective, intent).FindLatestWeight(backend, server) is { } inherited)
            stale = stale.Insert(0, new IntentValue(CreateKey(IntentKey.ServerWeight, backend, name), "", inherited.Stamp + 1));
        IntentValue[] values =
        [
            new(CreateKey(IntentKey.AddedServer, backend, name), command.Server.ToString()),
            .. OperatorIntent.ServerValues(backend, name, command.State?.ToKeyword(), null),
            .. stale,
            .. new CanaryMarks(effective, intent).OnNewState([(backend, server)], command.State),
        ];
        return new IntentCommand([.. values.DistinctBy(value => value.Key)], _ => $"Backend {backend} now has server {command.Server}");
    }

    public IntentCommand Remove(ServerMessages.RemoveServer command)
    {
        var (backend, name) = command;
        if (command.IfDrainedAt is { } version && !StatusOf(backend, name).IsStillDrained(version))
            return IntentCommand.Refused($"{backend}/{name} was not removed, because a later command has changed it.");

        var all = BuildUnsetValues(
            backend, name, IntentKey.AddedServer, IntentKey.ServerState, IntentKey.ServerWeight, IntentKey.ServerAddress, IntentKey.Canary);
        if (IsAdded(backend, name))
            return new IntentCommand(all, _ => $"Removed {backend}/{name}");
        if (Find(effective, backend, name) is null && !all.IsEmpty)
            return new IntentCommand(all, _ => $"Discarded the commands for {backend}/{name}, which does not exist");

        if (BuildUnsetValues(backend, name, IntentKey.AddedServer) is { IsEmpty: false } shadowed)
        {
            return new IntentCommand(shadowed, _ => $"Removed the added server {backend}/{name}; the configured server of the "
                + $"same name remains");
        }
        if (BackendOf(configured, backend) is null)
            return RefuseUnknownBackend(backend);
        return Find(effective, backend, name) is null
            ? new IntentCommand([], _ => $"Backend {backend} has no server {name}; nothing was changed")
            : RefuseNotAdded(backend, name, "Remove it there, or set its state to maint.");
    }

    public IntentCommand SetAddress(ServerMessages.SetAddress command)
    {
        var (backend, name, target) = command;
        // After a change, the operator may still name the server by its configured address.
        if (Find(effective, backend, name) is null)
            name = ServiceMap.Of(configured).ResolveServer(backend, name);
        if (target is not null && IsAdded(backend, name))
        {
            return Add(
                new ServerMessages.AddServer(backend, FindAddedEntry(backend, name)! with { Host = target.Host, Port = target.Port }));
        }
        var server = Find(configured, backend, name);
        if (target is null && BuildUnsetValues(backend, name, IntentKey.ServerAddress) is var reset
            && (server is not null || !reset.IsEmpty))
        {
            return new IntentCommand(reset, _ => $"{backend}/{name} now has its configured address");
        }
        if (BackendOf(configured, backend) is not { } settings)
            return RefuseUnknownBackend(backend);
        if (settings.Balance == BalanceAlgorithm.User)
            return RefuseRoutedByUser(backend);
        if (server is null || target is null)
            return IntentCommand.Refused($"The configuration of backend {backend} has no server {name}.");

        return RuntimeServerValidator.Validate(configured, settings, server with { Host = target.Host }) is { } error
            ? IntentCommand.Refused(error)
            : new IntentCommand(
                [
                    new IntentValue(
                        CreateKey(IntentKey.ServerAddress, backend, name), target.Address == server.Address ? "" : target.Address)
                ],
                _ => $"{backend}/{name} now has the address {target.Address}");
    }

    public ServerMessages.ServerStatus StatusOf(string backend, string name) =>
        new(IsAdded(backend, name), StateOf(backend, name))
        {
            Version = intent.Entries.GetValueOrDefault(CreateKey(IntentKey.AddedServer, backend, name))?.Stamp ?? 0,
        };

    private AdminState StateOf(string backend, string name) => Find(effective, backend, name) is { } server
        ? new AddressStates(effective, intent).StateOf(backend, server)
        : intent.Overrides.StateOf(backend, name);

    private bool IsAdded(string backend, string name) =>
        FindAddedEntry(backend, name) is not null && Find(configured, backend, name) is null;

    private ServerEntry? FindAddedEntry(string backend, string name) =>
        ServerEntry.TryParse(intent.ValueOf(CreateKey(IntentKey.AddedServer, backend, name)));

    private ImmutableArray<IntentValue> BuildUnsetValues(string backend, string name, params string[] kinds) =>
    [
        .. from kind in kinds
           let key = CreateKey(kind, backend, name)
           where intent.ValueOf(key).Length > 0
           select new IntentValue(key, "")
    ];

    private IntentCommand RefuseNotAdded(string backend, string name, string advice) => IntentCommand.Refused(
        $"{backend}/{name} is defined by the {(Find(configured, backend, name) is null ? "discovery source" : "configuration")}. {advice}");

    private static IntentCommand RefuseRoutedByUser(string backend) =>
        IntentCommand.Refused($"{backend} has balance = user, so its servers change only in the configuration.");

    private IntentCommand RefuseUnknownBackend(string backend) =>
        IntentCommand.Refused($"Unknown backend {backend}. Backends: {string.Join(", ", configured.Backends.Select(each => each.Title))}");

    private static IntentKey CreateKey(string kind, string backend, string name) => new(kind, $"{backend}/{name}");

    private static BackendSettings? BackendOf(NodeConfiguration settings, string name) =>
        settings.Backends.FirstOrDefault(backend => backend.Name == name);

    private static ServerSettings? Find(NodeConfiguration settings, string backend, string name) =>
        BackendOf(settings, backend)?.Servers.FirstOrDefault(server => server.Name == name);
}
