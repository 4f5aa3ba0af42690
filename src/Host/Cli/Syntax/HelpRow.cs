using System.CommandLine;

namespace HaActors.Host.Cli.Syntax;

/// <summary>A command, argument or option, as the help, the reference and the man page show it.</summary>
internal sealed record HelpRow(string Usage, string Text)
{
    public static HelpRow Of(Command command)
    {
        List<string> words = [command.GetFullName(), .. command.Arguments.Select(FormatUsage)];
        var options = command.Options.Where(option => !option.Hidden).ToList();
        words.AddRange(options.Where(option => option.Required).Select(FormatUsage));
        if (options.Exists(option => !option.Required))
            words.Add("[OPTIONS]");
        return new HelpRow(string.Join(' ', words), command.Description ?? "");
    }

    public static IEnumerable<HelpRow> OfArguments(Command command) =>
        from argument in command.Arguments
        select new HelpRow(argument.Name, Describe(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null));

    public static IEnumerable<HelpRow> OfOptions(Command command) =>
        from option in command.Options
        where !option.Hidden
        let letter = option.Aliases.Where(alias => alias is ['-', >= 'a' and <= 'z'])
        select new HelpRow(
            string.Join(", ", letter.Append(FormatUsage(option))),
            Describe(option, option.HasDefaultValue ? option.GetDefaultValue() : null));

    private static string Describe(Symbol symbol, object? defaultValue) =>
        defaultValue is string { Length: > 0 } ? $"{symbol.Description} Default: {defaultValue}." : symbol.Description ?? "";

    private static string FormatUsage(Argument argument) => argument switch
    {
        { HelpName: { } usage } => usage,
        { Arity.MaximumNumberOfValues: > 1 } => $"{argument.Name}...",
        { Arity.MinimumNumberOfValues: 0 } or { HasDefaultValue: true } => $"[{argument.Name}]",
        _ => argument.Name,
    };

    private static string FormatUsage(Option option) => option.ValueType == typeof(bool) || option.HelpName == ""
        ? option.Name
        : $"{option.Name} {option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant()}";
}
