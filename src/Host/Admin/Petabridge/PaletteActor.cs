using Akka.Actor;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.PbmProtocol;
using Petabridge.Cmd;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Admin.Petabridge;

/// <summary>Runs the commands of one palette for one connection. Every command gets exactly one final response.</summary>
internal sealed class PaletteActor : CommandHandlerActor
{
    private readonly ManagedNode _node;
    private readonly PbmLevel _level;
    private readonly WorkerDetector? _workers;
    private readonly CancellationTokenSource _disconnected = new();
    private ClientEndpoints? _client;

    public PaletteActor(CommandPalette palette, PbmCommand[] commands, ManagedNode node, PbmLevel level, WorkerDetector? workers)
        : base(palette)
    {
        _node = node;
        _level = level;
        _workers = workers;
        Receive<ClientEndpoints>(client => _client = client);
        foreach (var command in commands)
            Process(command.Name, request => Run(command, request));
    }

    protected override void PostStop()
    {
        _disconnected.Cancel();
        _disconnected.Dispose();
        base.PostStop();
    }

    private void Run(PbmCommand command, Command request)
    {
        var client = Sender;
        if (!command.IsPermittedAt(_level))
        {
            client.Tell(new ErroredCommandResponse($"{command} on this port needs ha.admin.petabridge.level = {command.LevelText}."));
            return;
        }

        var caller = new Lazy<Caller?>(() => _client is { } ends ? Caller.Identify(ends.Client, ends.Server) : null);
        if (command.Level > PbmLevel.User && IsWorker(caller.Value))
        {
            client.Tell(new ErroredCommandResponse($"{command} is refused, because this connection may come from the node's worker."));
            return;
        }

        var origin = _node.Origin with { Audience = new(() => IsViewer(caller.Value) ? Audience.Viewer : Audience.Operator) };
        var switches = request.Arguments.Select(given => (given.Item1, given.Item2));
        var node = _node with { Origin = origin };
        command.RunAsync(node, switches, line => client.Tell(new CommandResponse(line, false)), _disconnected.Token).PipeTo(
            client, Self, result => result.Ok
                ? (object)new CommandResponse(result.Warning is null ? result.Text : $"{result.Text}\n{result.Warning}")
                : new ErroredCommandResponse(result.Text));
    }

    private bool IsWorker(Caller? caller) => caller is not null && _workers?.MayBeWorker(caller) == true;

    private bool IsViewer(Caller? caller) => caller is { IsLocal: true } ? IsWorker(caller) : _level < PbmLevel.Operator;
}
