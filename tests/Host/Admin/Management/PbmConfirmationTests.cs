using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Pbm;
using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Terminal;

namespace HaActors.Host.Tests.Admin.Management;

public sealed class PbmConfirmationTests
{
    private static readonly PbmCommand Remove = new(
        "test", "remove", PbmLevel.Admin, "Needs consent.", [Argument.Optional("force", "Consent.", "no", "yes")],
        run => Task.FromResult(run["force"] == "yes"
            ? new CommandResult(true, "removed")
            : new CommandResult(false, $"refused, terminal: {run.Node.Origin.IsInteractive}")
            {
                Confirmation = new Confirmation("Remove it?", ["-force", "yes"]),
            }));

    [Theory]
    [InlineData(true, "y\n", 0, "refused, terminal: True\nRemove it? [y/N] ")]
    [InlineData(true, "\n", 1, "refused, terminal: True\nRemove it? [y/N] ")]
    [InlineData(true, "", 1, "refused, terminal: True\nRemove it? [y/N] ")]
    [InlineData(false, "y\n", 1, "refused, terminal: False\n")]
    public async Task Refused_command_is_repeated_only_after_a_yes_on_a_terminal(bool isTerminal, string input, int status, string errors)
    {
        await using var node = PbmNode.Start([Remove]);
        using var output = new StringWriter();
        using var error = new StringWriter();
        string[] words = [node.Address, "test", "remove", "--force", "no"];

        var result = await PbmClient.RunAsync(words, new StringReader(input), output, error, isTerminal ? new Screen(80, 24, false) : null);

        Assert.Equal((status, status == 0 ? "removed\n" : "", errors), (result, output.ToString(), error.ToString()));
    }
}
