using System.CommandLine;
using HaActors.Host.Cli.Remote;
using HaActors.Host.Cli.Syntax;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Cli;

/// <summary>A command line of <c>haactors</c>, parsed against the <see cref="CommandCatalog"/>.</summary>
/// <param name="Address">The node that precedes the command, or null.</param>
/// <param name="Words">The rest of the line, with its short forms written out.</param>
internal sealed record ParsedLine(string? Address, string[] Words, ParseResult Result)
{
    public Command Command => Result.CommandResult.Command;

    /// <param name="addsDefaults">False to leave a group without a command as it is.</param>
    public static ParsedLine Parse(string[] args, TextWriter output, TextWriter errors, bool addsDefaults = true)
    {
        var address = args is [var first, ..] && IsAddress(first) ? first : null;
        var words = ReplaceSynonyms(address is null ? args : args[1..]);
        var root = new CommandCatalog(output, errors, address).CreateRoot(words.FirstOrDefault());
        if (addsDefaults && root.FindSubcommand(words.FirstOrDefault()) is { } group)
            words = AddDefaultCommand(group, words);

        Command command = root;
        for (var i = 0; i < words.Length && command.FindSubcommand(words[i]) is { } inner; i++)
            command = inner;

        var configuration = new ParserConfiguration { EnablePosixBundling = false };
        if (command is RemoteCommand remote)
        {
            // A comment or a reason may begin with @.
            configuration.ResponseFileTokenReplacer = null;
            words = remote.AddOmittedValues(words);
        }

        return new ParsedLine(address, words, root.Parse(words, configuration));
    }

    /// <summary>Returns the message for a usage error, or null if the line is valid.</summary>
    public string? FindMistake()
    {
        if (Address is not null && !NodeAddress.TryParse(Address, out _))
            return NodeAddress.DescribeInvalid(Address);
        if (UsageErrors.Describe(Result, () => CommandCatalog.Silent.CreateRoot()) is { } mistake)
            return mistake;
        return Address is not null && Command is not (RemoteCommand or { Name: "top" or "help" } or { Action: null })
            ? $"{Command.GetFullName()} works only on this machine; omit '{Address}'."
            : null;
    }

    // A word in brackets, such as [suggest:4], is a directive of the parser.
    private static bool IsAddress(string word) => word is [not ('-' or '@'), .., not ']'] && NodeAddress.LooksLikeAddress(word);

    private static bool IsHelp(string word) => word is "--help" or "-h" or "-?";

    private static bool IsOutput(string word) => word.TrimStart('-') is ['o' or 'O', ..];

    private static string[] ReplaceSynonyms(string[] words) => words switch
    {
        ["--version"] => ["version"],
        ["--help", "--all"] or ["help", "all"] => ["help", "--all"],
        ["help", [not '-', ..], ..] => ReplaceSynonyms([.. words[1..], "--help"]),
        ["status" or "incidents", "show", ..] => [words[0], .. words[2..]],
        ["node", ['-' or '@', ..] option, ..] when !IsHelp(option) && !IsOutput(option) => ["run", .. words[1..]],
        _ => words,
    };

    private static string[] AddDefaultCommand(Command group, string[] words)
    {
        if (words is not ([_] or [_, ['-', ..], ..]) || (group.Subcommands.Count > 1 && words.Any(IsHelp)))
            return words;
        return group.FindDefault() is { } command ? [words[0], command.Name, .. words[1..]] : words;
    }
}
