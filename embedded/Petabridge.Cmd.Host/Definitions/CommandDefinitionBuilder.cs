using HaActors.PbmProtocol;

namespace Petabridge.Cmd;

/// <summary>Describes a command step by step.</summary>
public sealed class CommandDefinitionBuilder
{
    private CommandHelp _help = new("", "", []);

    public CommandDefinitionBuilder WithName(string name) => With(_help with { Name = name });

    public CommandDefinitionBuilder WithDescription(string description) => With(_help with { Description = description });

    public CommandDefinitionBuilder WithArgument(Action<CommandArgumentBuilder> describe)
    {
        var argument = new CommandArgumentBuilder();
        describe(argument);
        return With(_help with { Arguments = [.. _help.Arguments, argument.Help] });
    }

    public CommandDefinition Build() => new(_help);

    private CommandDefinitionBuilder With(CommandHelp help)
    {
        _help = help;
        return this;
    }
}
