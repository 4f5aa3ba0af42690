using HaActors.Host.Admin.Management;
using HaActors.Host.Cli;
using HaActors.Host.Cli.Remote;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Admin.Management;
using HaActors.Pbm;

namespace HaActors.Host.Tests.Cli;

/// <summary>The commands of haactors that run on a node.</summary>
public sealed class RemoteCommandTests : CommandTest
{
    [Fact]
    public void Every_spelling_of_every_switch_sends_what_pbm_sends() => Assert.All(
        from command in Palettes.All.Select(JsonResult.AddTo)
        from argument in command.Arguments
        from name in argument.Switches.SelectMany(name => new[] { name, $"--{name.TrimStart('-')}" }).Append($"--{argument.Name}")
        from given in new[] { $"{name} no", $"{name}=no" }
        select $"{command} {given}" + string.Concat(command.Arguments.Where(each => each.IsRequired && each != argument).Select(_ => " x")),
        Line_sends_what_pbm_sends);

    [Theory]
    [InlineData("node drain --wait h3")]
    [InlineData("node drain h3 -wait --timeout=1m")]
    [InlineData("node drain h3 --wait false")]
    [InlineData("node drain drain")]
    [InlineData("node drain node")]
    [InlineData("node drain show")]
    [InlineData("vip move h2 --vip web")]
    [InlineData("lb kill --backend= --server s1")]
    [InlineData("lb set-server app -weight -1")]
    [InlineData("ban add 2001:db8::/64 --reason @bob")]
    [InlineData("config apply a.conf --comment --dry-run")]
    [InlineData("config apply a.conf --comment --watch=no")]
    [InlineData("config apply --content=a=b:c")]
    [InlineData("config apply --publish a --publish=b a.conf --publish=")]
    [InlineData("cache purge /h")]
    [InlineData("server drain [::1]")]
    [InlineData("server canary a:1 b:1 --steps 10 c")]
    public void Line_sends_what_pbm_sends(string text)
    {
        var words = text.Split(' ');
        var line = ParsedLine.Parse(words, Output, Errors);

        Assert.Null(line.FindMistake());
        var command = Assert.IsType<RemoteCommand>(line.Command);
        Assert.Equal(
            Sort(CommandLine.ToNameValuePairs(JsonResult.AddTo(command.Definition).ToHelp(), words[2..])),
            Sort(command.ReadSwitches(line.Result.CommandResult)));

        static string Sort(List<string> pairs) => string.Join(' ', pairs.Chunk(2).Select(pair => $"{pair[0]}={pair[1]}").Order());
    }

    [Theory]
    [InlineData("errors shop.test", "lb errors", true, 0)]
    [InlineData("reload", "config reload", false, 1)]
    [InlineData("status --check", "status show", true, 2)]
    public async Task Result_of_the_node_determines_the_output_and_the_exit_status(string line, string command, bool isOk, int status)
    {
        await using var node = PbmNode.Start([Replying(command, new CommandResult(isOk, "CRITICAL: down"))]);

        Assert.Equal(status, await RunAsync($"{node.Address} {line}"));
        Assert.Equal("CRITICAL: down\n", (isOk ? Output : Errors).ToString());
    }

    [Fact]
    public async Task Older_node_rejects_only_what_it_lacks()
    {
        await using var node = PbmNode.Start([Replying("site show", new CommandResult(true, "")) with { Arguments = [Argument.Output] }]);

        Assert.Equal(0, await RunAsync($"{node.Address} site show"));
        Assert.Equal(2, await RunAsync($"{node.Address} site show shop.test"));
        Assert.Equal(2, await RunAsync($"{node.Address} alerts test"));
        Assert.Contains("runs another release", Errors.ToString());
        Assert.DoesNotContain("palette", Errors.ToString());
    }

    [Theory]
    [InlineData("status", "")]
    [InlineData("status --check", "UNKNOWN")]
    [InlineData("status --check --unknown", "UNKNOWN")]
    public async Task Missing_node_or_malformed_check_exits_with_3(string line, string state)
    {
        Assert.Equal(3, await RunAsync($"{Files.Folder}/pbm.sock {line}"));
        Assert.Equal(state, Output.ToString().Split(':')[0]);
    }

    [Fact]
    public async Task Completion_offers_the_addresses_of_the_node()
    {
        var table = new CommandResult(true, """[{"address": "a:80"}, {"address": "b:80"}]""");
        await using var node = PbmNode.Start([Replying("server show", table)]);
        await RunAsync($"{node.Address} server show");

        Assert.Equal(["a:80"], await Task.Run(() => LineCompleter.Complete($"haactors {node.Address} server drain --wait a")));
    }

    private static PbmCommand Replying(string command, CommandResult result) =>
        Palettes.All.Single(known => $"{known}" == command) with { Handler = _ => Task.FromResult(result) };

    private Task<int> RunAsync(string line) => Task.Run(() => HostCommands.Run(line.Split(' '), Output, Errors));
}
