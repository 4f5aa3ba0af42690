using Akka.Actor;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using Petabridge.Cmd;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Admin.Petabridge;

/// <summary>
/// Registers one group of commands (a palette) with Petabridge.Cmd, which creates an actor for each connection that uses the group.
/// </summary>
internal sealed class PaletteHandler(CommandPalette palette, Props props) : CommandPaletteHandler(palette)
{
    public override Props HandlerProps => props;

    public static PaletteHandler Create(string name, PbmCommand[] commands, ManagedNode node, PbmLevel level, WorkerDetector? workers)
    {
        var palette = new CommandPalette(name, commands.Select(ToDefinition).ToArray());
        return new PaletteHandler(palette, Props.Create(() => new PaletteActor(palette, commands, node, level, workers)));
    }

    // Petabridge.Cmd does not document the type of its argument builder, so this code relies on type inference and never names it.
    private static CommandDefinition ToDefinition(PbmCommand command) => command.Arguments.Aggregate(
        new CommandDefinitionBuilder().WithName(command.Name).WithDescription(command.Description),
        (definition, argument) => definition.WithArgument(builder => argument.Switches.Aggregate(
            builder.WithName(argument.Name).WithDescription(argument.Description).IsMandatory(argument.IsRequired),
            (described, name) => described.WithSwitch(name)))).Build();
}
