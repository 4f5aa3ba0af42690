using Akka.Actor;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using Petabridge.Cmd;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Admin.Petabridge;

/// <summary>Runs the commands of one palette for one connection. Every command gets exactly one final response.</summary>
internal sealed class PaletteActor : CommandHandlerActor
{
    private readonly ManagedNode _node;
    private readonly PbmLevel _level;
    private readonly CancellationTokenSource _disconnected = new();

    public PaletteActor(CommandPalette palette, PbmCommand[] commands, ManagedNode node, PbmLevel level) : base(palette)
    {
        (_node, _level) = (node, level);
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

        var switches = request.Arguments.Select(given => (given.Item1, given.Item2));
        command.RunAsync(_node, switches, line => client.Tell(new CommandResponse(line, false)), _disconnected.Token).PipeTo(
            client, Self, result => result.Ok
                ? (object)new CommandResponse(result.Warning is null ? result.Text : $"{result.Text}\n{result.Warning}")
                : new ErroredCommandResponse(result.Text));
    }
}
