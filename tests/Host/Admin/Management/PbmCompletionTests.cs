using HaActors.Pbm;
using HaActors.PbmProtocol;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>Tab completion at the pbm prompt.</summary>
public sealed class PbmCompletionTests
{
    private static readonly ArgumentHelp Output = new("output", "", ["-o", "-O"], false, false, ["table", "json"]);
    private static readonly ArgumentHelp Vip = new("vip", "", ["-vip", "-v"], true, false, []);

    private static readonly PaletteHelp[] Palettes =
    [
        new("vip", [new("show", "", [Output]), new("move", "", [Vip, Output])]),
        new("health", [new("show", "", [Output])]),
    ];

    [Theory]
    [InlineData("", "exit health help vip")]
    [InlineData("he", "health help")]
    [InlineData("vip ", "move show")]
    [InlineData("vip s", "show")]
    [InlineData("vip move -", "-o -vip")]
    [InlineData("vip move -vip ", "mail web")]
    [InlineData("vip move -v w", "web")]
    [InlineData("vip move -vip web -", "-o -vip")]
    [InlineData("vip show -O ", "json table")]
    [InlineData("vip show -o j", "json")]
    [InlineData("help ", "health vip")]
    [InlineData("help vip m", "move")]
    [InlineData("nope ", "")]
    [InlineData("vip nope -", "")]
    public async Task Completion_lists_the_valid_continuations(string line, string expected) =>
        Assert.Equal(expected, string.Join(' ', await Find(line)));

    [Theory]
    [InlineData("v", "vip ")]
    [InlineData("h", "he")]
    [InlineData("vip mo", "vip move ")]
    [InlineData("nope ", "nope ")]
    public async Task Completion_extends_the_input_to_the_common_prefix_of_the_candidates(string line, string expected) =>
        Assert.Equal(expected, Completion.Apply(line, await Find(line)));

    [Theory]
    [InlineData("  vip  move ", "vip|move")]
    [InlineData("say \"two words\" \"\"", "say|two words|")]
    [InlineData("say pre\"fix ed\"", "say|prefix ed")]
    public void Command_line_is_split_at_spaces_outside_quotes(string line, string expected) =>
        Assert.Equal(expected, string.Join('|', Prompt.Split(line)));

    private static Task<IReadOnlyList<string>> Find(string line) =>
        Completion.FindAsync(
            Palettes, ["help", "exit"], line, argument => Task.FromResult<IReadOnlyList<string>>(argument == "vip" ? ["web", "mail"] : []));
}
