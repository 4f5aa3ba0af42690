using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli;
using HaActors.Host.Cli.Syntax;

namespace HaActors.Host.Tests.Manual;

/// <summary>Parses the pbm and haactors commands of the manual, including those that HowToTests cannot run on one node.</summary>
public sealed partial class HowToSyntaxTests
{
    private static readonly IEnumerable<string> Pages =
        ManualPages.All.Where(page => !page.StartsWith("docs/reference/", StringComparison.Ordinal));

    [Fact]
    public void Commands_in_the_code_blocks_of_the_manual_are_valid_and_complete() =>
        AssertValid(page => ManualPages.Blocks(page, "", "sh", "console"), isComplete: true);

    [Fact]
    public void Commands_mentioned_inline_in_the_manual_exist() => AssertValid(ManualPages.CodeSpans, isComplete: false);

    [Theory]
    [InlineData("pbm lb list")]
    [InlineData("pbm node drain")]
    [InlineData("pbm node drain h2 --force")]
    [InlineData("haactors check --file node.conf")]
    public void Invalid_command_is_detected(string command) => Assert.NotNull(FindMistake(command, isComplete: true));

    private static void AssertValid(Func<string, IEnumerable<string>> codeOf, bool isComplete)
    {
        var commands = (from page in Pages
                        from code in codeOf(page)
                        from command in Command().Matches(code)
                        select (Page: page, Text: command.Value)).ToList();

        Assert.NotEmpty(commands);
        Assert.All(commands, command => Assert.Null(FindMistake(command.Text, isComplete)));
    }

    /// <param name="isComplete">False if required arguments may be missing.</param>
    private static string? FindMistake(string command, bool isComplete)
    {
        var words = CommandLineParser.SplitCommandLine(command.Replace('\'', '"')).ToArray();
        var line = ParsedLine.Parse(words[1..], TextWriter.Null, TextWriter.Null);
        if (words[0] == "pbm" && line.Words[0] is not ("top" or "help") && !Palettes.All.Any(known => known.Palette == line.Words[0]))
            return "not a command of pbm";
        return isComplete ? line.FindMistake() : UsageErrors.FindUnknownWords(line.Result).FirstOrDefault();
    }

    /// <summary>Matches a command up to a comment, pipe or redirection.</summary>
    [GeneratedRegex(@"(?<=^ *(\$ )?(sudo |docker .* exec haactors )?)(pbm|haactors) [^#|>;&\n]+", RegexOptions.Multiline)]
    private static partial Regex Command();
}
