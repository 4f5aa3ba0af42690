using System.CommandLine;
using System.CommandLine.Parsing;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli.Syntax;
using NodeArgument = HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Cli.Remote;

/// <summary>
/// The command line of a command that runs on a node. Every argument has an option, and the main ones can be given by position instead.
/// The node validates the values.
/// </summary>
internal sealed class RemoteCommand : Command
{
    private readonly Dictionary<Option, NodeArgument> _arguments = [];

    public RemoteCommand(string word, PbmCommand definition, TargetNode node)
        : base(word, definition.Description)
    {
        Definition = definition;
        Hidden = definition.IsHidden;
        foreach (var argument in JsonResult.AddTo(definition).Arguments)
            AddArgument(argument, node);
        Validators.Add(result => ReadSwitches(result));
        SetAction(parsed => node.Run(definition, ReadSwitches(parsed.CommandResult)));
    }

    public PbmCommand Definition { get; }

    /// <summary>
    /// Writes <c>--wait</c> as <c>--wait yes</c>, and <c>--site=</c> as <c>--site ""</c>. The parser would take the next word as the value.
    /// </summary>
    public string[] AddOmittedValues(string[] words)
    {
        List<string> result = [];
        var rest = new Queue<string>(words);
        while (rest.TryPeek(out var word) && word != "--")
        {
            rest.Dequeue();
            var option = this.FindOption(word.EndsWith('=') ? word[..^1] : word);
            result.Add(option?.Name ?? word);
            if (option is null)
                continue;

            // "true" and "false" count as values, so that the node rejects them instead of taking them for names.
            rest.TryPeek(out var next);
            if (word.EndsWith('='))
                result.Add("");
            else if (_arguments[option].IsFlag && next is not ("yes" or "no" or "true" or "false"))
                result.Add("yes");
            else if (next is ['-', ..])
                result[^1] += $"={rest.Dequeue()}";
            else if (next is not null)
                result.Add(rest.Dequeue());
            else if (_arguments[option].IsRepeatable)
                result.Add("");
        }

        result.AddRange(rest);
        return [.. result];
    }

    /// <summary>Returns alternating switches and values. Omits defaults, whose switches an older node may not know.</summary>
    public List<string> ReadSwitches(CommandResult result)
    {
        var positional = new Queue<string>();
        foreach (var argument in Arguments)
        {
            foreach (var token in result.GetResult(argument)?.Tokens ?? [])
                positional.Enqueue(token.Value);
        }

        List<string> switches = [];
        foreach (var option in Options)
        {
            var argument = _arguments[option];
            var value = result.GetResult(option)?.Tokens is [var token, ..] ? token.Value : null;
            if (value is not null && argument.IsRepeatable)
            {
                foreach (var each in result.GetResult(option)!.Tokens)
                    switches.AddRange(argument.Switches[0], each.Value);
            }
            else if (value is not null || (HasPosition(argument) && positional.TryDequeue(out value)))
            {
                switches.AddRange(argument.Switches[0], value);
                while (argument.IsRepeatable && positional.TryDequeue(out value))
                    switches.AddRange(argument.Switches[0], value);
            }
            else if (argument.IsRequired)
            {
                result.AddError($"Missing {argument.ValueName}: {argument.Description}");
            }
        }

        if (positional.TryPeek(out var extra))
            result.AddError($"Unexpected argument '{extra}'. An option has already given that value.");
        return switches;
    }

    private static bool HasPosition(NodeArgument argument) => argument.IsRequired || argument.IsPositional;

    private static Option CreateOption(NodeArgument argument)
    {
        Option option = argument.IsRepeatable ? new Option<string[]>($"--{argument.Name}") : new Option<string>($"--{argument.Name}");
        option.Description = argument.Values is [var first, ..] ? $"{argument.Description} Default: {first}." : argument.Description;
        option.HelpName = argument.ValueName;
        option.Hidden = argument.IsHidden || HasPosition(argument);
        // A flag's description begins with the value that it explains.
        if (argument.IsFlag && argument.Description.Split(": ", 2) is [("yes" or "no") and var value, var effect])
        {
            option.HelpName = value == "yes" ? "" : value;
            option.Description = char.ToUpperInvariant(effect[0]) + effect[1..];
        }

        foreach (var name in argument.Switches.Where(name => name != option.Name))
        {
            option.Aliases.Add(name);
            if ($"-{name}" != option.Name)
                option.Aliases.Add($"-{name}");
        }

        return option;
    }

    private void AddArgument(NodeArgument argument, TargetNode node)
    {
        var option = CreateOption(argument);
        option.CompletionSources.Add(_ => ListValues());
        _arguments.Add(option, argument);
        Add(option);
        if (!HasPosition(argument))
            return;

        System.CommandLine.Argument positional =
            argument.IsRepeatable ? new Argument<string[]>(argument.ValueName) : new Argument<string>(argument.ValueName);
        positional.Description = $"{argument.Description} Also as {option.Name}.";
        // Optional for the parser even if it is required, because the option can replace it.
        positional.Arity = argument.IsRepeatable ? ArgumentArity.ZeroOrMore : ArgumentArity.ZeroOrOne;
        positional.HelpName = argument.IsRequired ? argument.ValueName : null;
        positional.CompletionSources.Add(_ => ListValues());
        Add(positional);

        IEnumerable<string> ListValues() => argument.Values.Length > 0 ? argument.Values : node.ListNames(argument.Name);
    }
}
