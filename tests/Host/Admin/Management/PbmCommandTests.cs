using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Pbm;
using HaActors.PbmProtocol.Client;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>Commands from pbm's command line to the handler and back.</summary>
public sealed class PbmCommandTests : IAsyncLifetime
{
    private readonly PbmNode _node = PbmNode.Start(TestPalette.Commands());

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Command_prints_its_output_and_exits_with_0() =>
        Assert.Equal(new PbmResult(PbmStatus.Success, "hello world\n", ""), await _node.PbmAsync("test", "echo", "-m", "hello world"));

    [Fact]
    public async Task Group_alone_runs_its_show_command()
    {
        await using var node = PbmNode.Start([Create("test"), Create("show")]);

        Assert.Equal(new PbmResult(PbmStatus.Success, "show\n", ""), await node.PbmAsync("alerts"));

        static PbmCommand Create(string name) =>
            new("alerts", name, PbmLevel.User, "", [], _ => Task.FromResult(new CommandResult(true, name)));
    }

    [Fact]
    public async Task Argument_can_be_passed_with_any_alias_of_its_switch() =>
        Assert.Equal("-c!\n", (await _node.PbmAsync("test", "echo", "-M", "-c", "-s", "!")).Output);

    [Theory]
    [InlineData("a -s b")]
    [InlineData("--style b a")]
    [InlineData("--message=a --s b")]
    public async Task Arguments_can_be_passed_by_position_or_with_double_dash_switches(string arguments) =>
        Assert.Equal("ab\n", (await _node.PbmAsync(["test", "echo", .. arguments.Split(' ')])).Output);

    [Theory]
    [InlineData("--wait h3", "-wait yes -node h3")]
    [InlineData("h3 --wait no", "-wait no -node h3")]
    [InlineData("h3 -wait --timeout=1m", "-wait yes -timeout 1m -node h3")]
    public void Boolean_switch_needs_no_value(string typed, string sent)
    {
        var drain = Palettes.All.Single(command => command.ToString() == "node drain").ToHelp();
        Assert.Equal(sent, string.Join(' ', CommandLine.ToNameValuePairs(drain, typed.Split(' '))));
    }

    [Theory]
    [InlineData("count", PbmStatus.Success, """{"ok":true,"message":"","unreached":[]}""")]
    [InlineData("fail", PbmStatus.Failed, """{"ok":false,"message":"no luck","unreached":[]}""")]
    public async Task Json_output_is_one_object_on_standard_output(string command, int status, string json)
    {
        var result = await _node.PbmAsync("test", command, "-o", "json");
        Assert.Equal((status, $"{json}\n"), (result.Status, result.Output));
    }

    [Fact]
    public async Task Help_switch_describes_a_command_without_running_it() =>
        Assert.Contains("Fails.", (await _node.PbmAsync("test", "fail", "--help")).Output);

    [Fact]
    public async Task Progress_output_is_printed_in_order() => Assert.Equal("1\n2\n3\n", (await _node.PbmAsync("test", "count")).Output);

    [Fact]
    public async Task Failure_is_printed_on_stderr_and_exits_with_1() =>
        Assert.Equal(new PbmResult(PbmStatus.Failed, "", "no luck\n"), await _node.PbmAsync("test", "fail"));

    [Theory]
    [InlineData("throw", "broken inside")]
    public async Task Exception_in_a_handler_fails_only_that_command(string command, string reason)
    {
        var result = await _node.PbmAsync("test", command);
        Assert.Equal(PbmStatus.Failed, result.Status);
        Assert.Contains(reason, result.Error);
        Assert.Equal(PbmStatus.Success, (await _node.PbmAsync("test", "count")).Status);
    }

    [Theory]
    [InlineData(new[] { "nope", "echo" }, new[] { "'nope'", "test" })]
    [InlineData(new[] { "test", "nope" }, new[] { "'nope'", "echo", "count" })]
    [InlineData(new[] { "test", "echo", "-x", "1", "-m", "a" }, new[] { "'-x'", "-m", "-s" })]
    [InlineData(new[] { "test", "echo" }, new[] { "-m", "What to say." })]
    [InlineData(new[] { "test", "echo", "-m", "a", "-s", "b", "-s", "c" }, new[] { "-s", "once" })]
    [InlineData(new[] { "test", "echo", "-m" }, new[] { "-m", "value" })]
    [InlineData(new[] { "test", "echo", "m", "a" }, new[] { "'a'", "-switch" })]
    [InlineData(new[] { "test" }, new[] { "echo", "count" })]
    [InlineData(new[] { "nope" }, new[] { "'nope'", "test" })]
    [InlineData(new[] { "help", "test", "nope" }, new[] { "'nope'", "echo" })]
    public async Task Wrong_usage_exits_with_2_and_a_hint(string[] args, string[] expected)
    {
        var result = await _node.PbmAsync(args);
        Assert.Equal(PbmStatus.Usage, result.Status);
        Assert.Equal("", result.Output);
        Assert.All(expected, text => Assert.Contains(text, result.Error));
    }

    [Fact]
    public async Task Help_lists_the_commands_of_the_node_with_their_switches()
    {
        var result = await _node.PbmAsync("help");
        Assert.Equal(PbmStatus.Success, result.Status);
        Assert.Contains("test echo -m MESSAGE [-s plain|loud]", result.Output);
        Assert.Contains("Counts to three, in pieces.", result.Output);
        Assert.Contains("-m | -M: What to say.", (await _node.PbmAsync("help", "test", "echo")).Output);
    }

    [Fact]
    public async Task Interactive_prompt_runs_commands_until_exit_is_entered()
    {
        var result = await _node.PbmWithInputAsync("test echo -m \"two words\"\n\ntest fail\nexit\ntest count\n");
        Assert.Contains("two words", result.Output);
        Assert.Equal("no luck\n", result.Error);
        Assert.DoesNotContain("3\n", result.Output);
        Assert.Equal(PbmStatus.Failed, result.Status);
    }

    [Fact]
    public async Task Help_switch_works_without_a_running_node()
    {
        using var output = new StringWriter();
        Assert.Equal(PbmStatus.Success, await PbmClient.RunAsync(["--help"], TextReader.Null, output, TextWriter.Null));
        Assert.Contains("127.0.0.1:9110", output.ToString());
    }

    [Fact]
    public async Task Warning_is_printed_on_stderr_and_exits_with_0()
    {
        var result = new CommandResult(true, "[]") { Warning = "incomplete" };
        await using var node = PbmNode.Start([new("test", "list", PbmLevel.User, "Lists.", [], _ => Task.FromResult(result))]);

        Assert.Equal(new PbmResult(PbmStatus.Success, "[]\n", "incomplete\n"), await node.PbmAsync("test", "list"));
    }

    [Fact]
    public async Task Unreachable_node_exits_with_3()
    {
        using var error = new StringWriter();
        var address = $"127.0.0.1:{TestPorts.Next()}";
        Assert.Equal(PbmStatus.Unreachable, await PbmClient.RunAsync([address, "test", "count"], TextReader.Null, TextWriter.Null, error));
        Assert.Contains(address, error.ToString());
    }
}
