using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Tests.Commands;

public sealed class ReloaderTests : IDisposable
{
    private const string Start = """
        ha.node { name = h1, interface = eth0, address = 10.77.0.11 }
        ha.backends.app.servers.s1 { address = "127.0.0.1:8080", weight = 50 }
        ha.frontends.www { bind = ["127.0.0.1:18080"], backend = app }

        """;

    private readonly TempFiles _files = new();
    private readonly List<NodeConfiguration> _applied = [];
    private readonly string _file;
    private readonly Reloader _reloader;

    public ReloaderTests()
    {
        _file = _files.Write("node.conf", Start);
        _reloader = new Reloader(ConfigSource.FromFile(_file), TestConfig.File(_file), () => TestConfig.Machine) { Apply = Applied };
    }

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Log_settings_are_published_only_by_a_successful_reload()
    {
        var levels = new List<LogLevel>();
        _reloader.Reloaded += next => levels.Add(next.LogLevel);
        Write("ha.log.level = error, ha.cluster.port = 4054");
        await _reloader.ReloadAsync();
        Write("ha.log.level = debug");
        await _reloader.ReloadAsync();
        Assert.Equal([LogLevel.Debug], levels);
    }

    [Fact]
    public async Task Reload_warns_if_a_second_assignment_to_a_rule_list_drops_earlier_rules()
    {
        Write("ha.frontends.www.connection-rules = [reject]\nha.frontends.www.connection-rules = [accept]");

        var result = await _reloader.ReloadAsync();

        Assert.True(result.Ok);
        Assert.Contains("\nnote: ha.frontends.www.connection-rules: a later assignment drops 1 of the rules at ", result.Text);
    }

    [Fact]
    public async Task Changed_configuration_file_is_applied_as_the_next_revision()
    {
        Write("ha.backends.app.servers.s1.weight = 60");
        Assert.Equal(
            new CommandResult(true, "generation 2 is active; changed: ha.backends.app.servers.s1.weight"), await _reloader.ReloadAsync());
        Write("ha.backends.app.servers.s1.weight = 70");
        await _reloader.ReloadAsync();
        Assert.Equal([(2, 60), (3, 70)], _applied.Select(next => (next.Revision, next.Backends[0].Servers[0].Weight)));
        Assert.Equal(70, _reloader.Current.Services.Backends[0].Servers[0].Weight);
    }

    [Theory]
    [InlineData("ha.backends.b.servers", "address = \"127.0.0.1:1\"")]
    [InlineData("ha.frontends.www.limits", "over = \"src conn-cur 5\", then = reject")]
    public async Task Reordered_entries_count_as_a_configuration_change(string path, string entry)
    {
        Task<CommandResult> ReloadAsync(params string[] names)
        {
            Write($"{path} {{ {string.Join(", ", names.Select(name => $"{name} {{ {entry} }}"))} }}");
            return _reloader.ReloadAsync();
        }

        await ReloadAsync("x", "z");
        Assert.DoesNotContain($"{path},", (await ReloadAsync("x", "y", "z")).Text, StringComparison.Ordinal);

        Assert.Equal(new CommandResult(true, $"generation 4 is active; changed: {path}"), await ReloadAsync("y", "x", "z"));
    }

    [Fact]
    public async Task Reload_of_an_unchanged_file_changes_nothing()
    {
        var result = await _reloader.ReloadAsync();
        Assert.True(result.Ok);
        Assert.Contains("nothing was changed", result.Text);
        Assert.Empty(_applied);
    }

    [Theory]
    [InlineData("ha.backends.app.servers.s1.weight = much", "ha.backends.app.servers.s1.weight", "much")]
    [InlineData("ha.backends.app.servers.s1.wait = 1", "ha.backends.app.servers.s1.wait", "unknown")]
    [InlineData("ha.node.name = h2", "ha.node.name: changing it requires a restart", "")]
    [InlineData("ha.cluster { name = other, insecure = on }, ha.log.level = error", "ha.cluster.name: changing it requires a restart", "")]
    [InlineData("ha {", "invalid HOCON", "")]
    public async Task Reload_of_an_invalid_file_changes_nothing_and_reports_the_reason(string more, string path, string value)
    {
        Write(more);
        var result = await _reloader.ReloadAsync();
        Assert.False(result.Ok);
        Assert.StartsWith("nothing was changed:\n", result.Text);
        Assert.Contains(path, result.Text);
        Assert.Contains(value, result.Text);
        Assert.Empty(_applied);
        Assert.Equal(1, _reloader.Current.Services.Revision);
    }

    [Fact]
    public async Task Port_used_by_another_process_fails_the_reload()
    {
        using var other = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        other.Start();
        Write($"ha.frontends.www.bind = [\"{other.LocalEndpoint}\"]");
        var result = await _reloader.ReloadAsync();
        Assert.False(result.Ok);
        Assert.Contains("another process listens there", result.Text);
        Assert.Empty(_applied);
    }

    [Fact]
    public async Task Reload_fails_while_the_actor_system_is_down_and_succeeds_afterwards()
    {
        _reloader.Apply = null;
        Write("ha.backends.app.servers.s1.weight = 60");
        Assert.False((await _reloader.ReloadAsync()).Ok);
        _reloader.Apply = Applied;
        Assert.True((await _reloader.ReloadAsync()).Ok);
    }

    [Theory]
    [InlineData("ha.cluster.port = 4054")]
    [InlineData("ha.backends.app.servers.s1.weight = 4054")]
    public async Task Rejected_reload_is_a_problem_until_a_reload_succeeds(string edit)
    {
        var problems = new NodeProblems(TimeProvider.System);
        _reloader.Problems = problems;
        Write(edit);
        await _reloader.ReloadAsync();

        var problem = Assert.Single(problems.Current);
        Assert.Equal((ProblemKind.Reload, ProblemSeverity.Warning), (problem.Kind, problem.Severity));
        Assert.DoesNotContain("4054", problem.Text);

        Write("");
        await _reloader.ReloadAsync();
        Assert.Empty(problems.Current);
    }

    [Fact]
    public async Task Rejected_trial_of_a_rollout_and_a_deferred_reload_are_not_problems()
    {
        var problems = new NodeProblems(TimeProvider.System);
        _reloader.Problems = problems;
        Write("ha.cluster.port = 4054");
        Assert.False((await _reloader.ReloadAsync(ConfigSource.FromFile(_file))).Ok);

        _reloader.Apply = null;
        Write("ha.backends.app.servers.s1.weight = 60");
        Assert.False((await _reloader.ReloadAsync()).Ok);

        Assert.Empty(problems.Current);
    }

    [Fact]
    public async Task Reload_by_signal_waits_until_the_actor_system_is_running_again()
    {
        _reloader.Apply = null;
        Write("ha.backends.app.servers.s1.weight = 60");
        var reload = _reloader.ReloadWithRetryAsync();
        Assert.False(reload.IsCompleted);

        _reloader.Apply = Applied;
        Assert.StartsWith("generation 2 is active", (await reload).Text);
    }

    [Fact]
    public async Task Reload_triggered_by_a_signal_is_retried_if_the_actor_system_stops_before_accepting_it()
    {
        _reloader.Apply = _ =>
        {
            _reloader.Apply = Applied;
            throw new RejoiningException(RejoiningException.Unavailable);
        };
        Write("ha.backends.app.servers.s1.weight = 60");

        Assert.StartsWith("generation 2 is active", (await _reloader.ReloadWithRetryAsync()).Text);
        Assert.Single(_applied);
    }

    [Fact]
    public async Task Reload_rejected_while_another_is_in_progress_changes_nothing_and_can_be_retried()
    {
        _reloader.Apply = _ => Task.FromResult(GuardianMessages.Reconfigured.Refused("another reload is in progress"));
        Write("ha.backends.app.servers.s1.weight = 60");

        Assert.Equal(new CommandResult(false, "nothing was changed:\nanother reload is in progress"), await _reloader.ReloadAsync());

        Assert.Equal(1, _reloader.Current.Services.Revision);
        _reloader.Apply = Applied;
        Assert.StartsWith("generation 2 is active", (await _reloader.ReloadAsync()).Text);
    }

    [Fact]
    public async Task Unregistering_an_old_reload_handler_does_not_remove_the_current_handler()
    {
        ApplySettings former = _ => throw new InvalidOperationException();
        _reloader.ClearApplyCallback(former);
        Write("ha.backends.app.servers.s1.weight = 60");
        Assert.True((await _reloader.ReloadAsync()).Ok);
    }

    [Fact]
    public async Task Partly_applied_reload_reports_the_failure()
    {
        _reloader.Apply = _ => Task.FromResult(new GuardianMessages.Reconfigured("a port is taken"));
        Write("ha.backends.app.servers.s1.weight = 60");
        Assert.Equal(
            new CommandResult(false, "generation 2 is active; changed: ha.backends.app.servers.s1.weight; but a port is taken"),
            await _reloader.ReloadAsync());
    }

    [Fact]
    public void Config_show_lists_each_value_with_its_source() =>
        Assert.Contains("\"path\":\"ha.backends.app.servers.s1.weight\",\"value\":\"50\",\"source\":", _reloader.Show(RowFormat.Json).Text);

    private void Write(string more) => File.WriteAllText(_file, Start + more);

    private Task<GuardianMessages.Reconfigured> Applied(NodeConfiguration next)
    {
        _applied.Add(next);
        return Task.FromResult(new GuardianMessages.Reconfigured(null));
    }
}
