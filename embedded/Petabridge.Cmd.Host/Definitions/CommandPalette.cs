using HaActors.PbmProtocol;

namespace Petabridge.Cmd;

/// <summary>The commands that belong together under one name.</summary>
public sealed class CommandPalette(string name, IEnumerable<CommandDefinition> commands)
{
    internal PaletteHelp Help { get; } = new(name, [.. commands.Select(command => command.Help)]);
}
