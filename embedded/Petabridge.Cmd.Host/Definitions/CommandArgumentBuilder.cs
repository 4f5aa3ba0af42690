using HaActors.PbmProtocol;

namespace Petabridge.Cmd;

/// <summary>Describes one argument. The name of this type in the package is unknown: callers must leave it to inference.</summary>
public sealed class CommandArgumentBuilder
{
    internal CommandArgumentBuilder()
    {
    }

    internal ArgumentHelp Help { get; private set; } = new("", "", [], Mandatory: false, Multiple: false, []);

    public CommandArgumentBuilder WithName(string name) => With(Help with { Name = name });

    public CommandArgumentBuilder WithDescription(string description) => With(Help with { Description = description });

    /// <summary>Adds one spelling of the switch, including its dash.</summary>
    public CommandArgumentBuilder WithSwitch(string @switch) => With(Help with { Switches = [.. Help.Switches, @switch] });

    public CommandArgumentBuilder IsMandatory(bool mandatory) => With(Help with { Mandatory = mandatory });

    private CommandArgumentBuilder With(ArgumentHelp help)
    {
        Help = help;
        return this;
    }
}
