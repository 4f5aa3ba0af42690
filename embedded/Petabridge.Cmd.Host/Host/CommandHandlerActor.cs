using Akka.Actor;

namespace Petabridge.Cmd.Host;

/// <summary>Runs the commands of one palette for one connection, and stops with it. Responses go to Sender; the last is final.</summary>
public abstract class CommandHandlerActor(CommandPalette palette) : ReceiveActor
{
    /// <summary>Registers the handler of a command. Call it from the constructor.</summary>
    /// <exception cref="ArgumentException">The palette has no such command.</exception>
    protected void Process(string commandName, Action<Command> process)
    {
        if (palette.Help.Commands.All(command => command.Name != commandName))
            throw new ArgumentException($"palette {palette.Help.Name} has no command {commandName}");
        Receive(command => command.Name == commandName, process);
    }
}
