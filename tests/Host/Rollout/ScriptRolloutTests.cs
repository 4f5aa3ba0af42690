using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

/// <summary>How the errors of scripts reach <c>config apply</c> and the status.</summary>
public sealed class ScriptRolloutTests : IDisposable
{
    private readonly RolloutCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Failing_example_stops_the_change_before_any_node_runs_it()
    {
        var result = await _cluster.ApplyAsync(2, Declare("ha.deny()", "examples.home.expect = pass"));

        Assert.Contains("ha.scripts.s.examples.home: expected [\"pass\"], but the script decided [\"deny 403\"]", result.Text);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Activated));
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    public async Task Errors_of_a_new_script_roll_it_back_unless_they_are_those_of_one_client(bool isShared, bool isConstant, bool stays)
    {
        _cluster.ScriptFailure = new("s.lua:1: bug", isShared, isConstant);

        var result = await _cluster.ApplyAsync(2, Declare(""));

        Assert.Equal(stays, result.Ok);
        Assert.Equal(!stays, result.Text.Contains("script s (s.lua:1: bug)"));
        Assert.All(_cluster.Nodes, node => Assert.Equal(stays ? 1 : 0, node.Services.Scripts.Length));
    }

    [Fact]
    public async Task Script_that_fails_already_stops_neither_another_change_nor_its_repair()
    {
        Assert.True((await _cluster.ApplyAsync(2, Declare(""))).Ok);
        _cluster.ScriptFailure = new("s.lua:1: bug", HasSeveralClients: true, NeverSucceeds: false);

        Assert.True((await _cluster.ApplyAsync(3, Declare(""))).Ok);
        Assert.True((await _cluster.ApplyAsync(3, Declare("local repaired"))).Ok);
    }

    [Theory]
    [InlineData(false, 100, ProblemSeverity.Warning)]
    [InlineData(true, 9, ProblemSeverity.Warning)]
    [InlineData(true, 10, ProblemSeverity.Bad)]
    public void Only_frequent_errors_of_several_clients_are_bad(bool isShared, int errors, ProblemSeverity severity)
    {
        var problems = new NodeProblems(TimeProvider.System);
        List<string> log = [];
        var monitor = new ScriptMonitor(problems, new TestLogger(log.Add));
        var script = new ScriptCounters("s", "1") { Calls = 100, Errors = errors, Lines = [new(1, "a\nb")] };
        var failing = script with { Failure = new("s.lua:1: bug", isShared, NeverSucceeds: true) };

        monitor.Check(new DataPlaneCounters([], []) { Scripts = [failing] });
        Assert.Equal(severity, problems.Current.Single().Severity);
        Assert.EndsWith("s.lua:1: bug", problems.Current.Single().Text);

        monitor.Check(new DataPlaneCounters([], []) { Scripts = [script] });
        Assert.Empty(problems.Current);
        Assert.Single(log, line => line.Contains("Script s: a?b"));
    }

    private string Declare(string code, string keys = "")
    {
        var file = _cluster.Files.Write("s.lua", $"function on_request() {code} end");
        return $"ha.scripts.s {{ file = \"{file}\", {keys} }}\nha.frontends.www.rules = [\"script s\"]\n";
    }
}
