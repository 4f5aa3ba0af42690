using HaActors.PbmProtocol;

namespace Petabridge.Cmd;

/// <summary>A command that a palette offers, made by CommandDefinitionBuilder.</summary>
public sealed class CommandDefinition
{
    internal CommandDefinition(CommandHelp help) => Help = help;

    internal CommandHelp Help { get; }
}
