using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Admin.Web.Live;
using HaActors.Host.Tests.Commands;

namespace HaActors.Host.Tests.Admin.Management;

public sealed class PalettesTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("palette-test");

    public void Dispose() => _system.Terminate().Wait(TestTimeout);

    [Theory]
    [InlineData("name")]
    [InlineData("\"name\":\"h1\"", "-o", "json")]
    public async Task Node_show_command_prints_a_table_or_json(string mark, params string[] switches)
    {
        var response = await RunAsync("node", "show", switches);
        Assert.True(response.Ok);
        Assert.Contains(mark, response.Text);
    }

    [Fact]
    public void Status_pages_show_the_released_tables_and_neither_bans_nor_the_configuration() => Assert.Equal(
        "cache certificate counters discovery health lb limit node server service site status track traffic vip",
        string.Join(' ', Palettes.Pages.Select(table => table.Palette).Order(StringComparer.Ordinal)));

    [Fact]
    public void Only_read_only_commands_are_allowed_below_admin_level() => Assert.All(
        Palettes.All.Where(command => command.Level < PbmLevel.Admin),
        command => Assert.Contains(
            command.Name,
            "show history explain plan tail sessions table errors route frontends paths clients user".Split(' ')));

    [Fact]
    public void No_command_defines_the_same_switch_twice() =>
        Assert.All(Palettes.All, command => Assert.Distinct(command.Arguments.SelectMany(argument => argument.Switches)));

    [Fact]
    public async Task Invalid_value_is_rejected_with_an_explanation()
    {
        var response = await RunAsync("node", "show", "-o", "yaml");
        Assert.False(response.Ok);
        Assert.Equal("-o yaml: must be table, wide or json", response.Text);
    }

    [Theory]
    [InlineData("-vip", "-node")]
    [InlineData("-v", "-n")]
    public async Task Vip_move_command_accepts_every_alias_of_its_vip_and_node_switches(string vip, string node)
    {
        Assert.Equal("web to h1", (await RunAsync("vip", "move", vip, "web", node, "h1")).Text);
    }

    [Fact]
    public async Task Rejected_vip_move_returns_an_error()
    {
        Assert.False((await RunAsync("vip", "move", "-vip", "web", "-node", "h9")).Ok);
    }

    [Fact]
    public async Task Release_command_accepts_a_vip_argument()
    {
        Assert.Equal("web released", (await RunAsync("vip", "release", "-vip", "web")).Text);
    }

    [Theory]
    [InlineData("node", "undrain", "h1 undrained", "-node", "h1")]
    [InlineData("node", "drain", "h1 drained", "-node", "h1")]
    [InlineData("vip", "explain", "plan 3: kept on h1", "-vip", "web", "-o", "json")]
    [InlineData("vip", "explain", "12.5", "-vip", "web")]
    [InlineData("vip", "plan", "lose", "-lose", "h3")]
    [InlineData("vip", "plan", "h4", "-join", "h4", "-o", "json")]
    [InlineData("events", "tail", "backup to master")]
    public async Task Valid_command_succeeds_and_prints_the_expected_text(
        string palette, string command, string mark, params string[] switches)
    {
        var response = await RunAsync(palette, command, switches);
        Assert.True(response.Ok);
        Assert.Contains(mark, response.Text);
    }

    [Theory]
    [InlineData("node", "drain", "-wait perhaps: must be yes or no", "-node", "h1", "-wait", "perhaps")]
    [InlineData("node", "drain", "-timeout 5: must be a duration with a unit, such as 5m", "-node", "h1", "-wait", "yes", "-timeout", "5")]
    [InlineData("node", "drain", "h9 drained", "-node", "h9")]
    [InlineData("vip", "explain", "there is no VIP api", "-vip", "api")]
    [InlineData("vip", "plan", "-lose, -drain and -join cannot be combined", "-lose", "h1", "-join", "h2")]
    [InlineData("events", "tail", "-last 0: must be a whole number, 1-2000", "-last", "0")]
    [InlineData("events", "tail", "-follow maybe: must be yes or no", "-follow", "maybe")]
    public async Task Invalid_command_is_rejected_with_an_explanation(string palette, string command, string rule, params string[] switches)
    {
        var response = await RunAsync(palette, command, switches);
        Assert.False(response.Ok);
        Assert.Equal(rule, response.Text);
    }

    [Theory]
    [InlineData("lb", "set-server", "app/s1", "done, by pbm", "-backend", "app", "-server", "s1", "-state", "maint")]
    [InlineData("lb", "set-server", "app", "done, by pbm", "-backend", "app", "-weight", "0")]
    [InlineData("lb", "set-frontend", "www", "done, by pbm", "-frontend", "www", "-state", "drain")]
    [InlineData("lb", "kill", "session 17", "done, by pbm", "-id", "17")]
    [InlineData("lb", "kill", "www", "done, by pbm", "-frontend", "www")]
    [InlineData("vip", "move", "web", "done, by pbm", "-vip", "web", "-node", "h2")]
    [InlineData("node", "undrain", "h2", "done, by pbm", "-node", "h2")]
    [InlineData("ban", "add", "ban", "set for 1h, by pbm", "-network", "192.0.2.1")]
    [InlineData("certificate", "retry", "certificate", "orders retried, by pbm")]
    [InlineData("ban", "remove", "ban", "lifted, by pbm", "-network", "192.0.2.1")]
    public async Task Command_is_logged_as_exactly_one_event(
        string palette, string command, string subject, string text, params string[] switches)
    {
        var state = new LiveGuardian.SharedState();
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new LiveGuardian(state))), TestTimeout, TestReloader.Create());
        Assert.Equal("done", (await RunAsync(console, palette, command, switches)).Text);
        // The node receives this command after every message that the first one caused.
        await console.ReleaseVipAsync("web");

        object? NextReceived() => state.Received.TryTake(out var message, TestTimeout) ? message : null;
        Assert.IsAssignableFrom<INodeQuery>(NextReceived());
        Assert.Equal(new EventMessages.CommandExecuted(subject, text, text.Replace("by pbm", "by an operator")), NextReceived());
        Assert.IsType<AdminMessages.ReleaseVip>(NextReceived());
    }

    [Fact]
    public async Task Drain_with_wait_reports_progress_and_times_out()
    {
        var output = new List<string>();
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian())), TestTimeout, TestReloader.Create());
        var result = await console.DrainAsync("h1", "yes", "1ms", output.Add, CancellationToken.None);
        Assert.Equal(["h1 drained", "h1: 1 VIPs, 0 connections left"], output);
        const string Reason = "it keeps its VIPs until another node or router can take them";
        Assert.Equal(new CommandResult(false, $"h1: 1 VIPs, 0 connections left after 1ms; the node stays drained; {Reason}"), result);
    }

    [Fact]
    public async Task Event_streaming_stops_when_the_client_disconnects()
    {
        using var gone = new CancellationTokenSource();
        var output = new List<string>();
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian())), TestTimeout, TestReloader.Create());
        var result = await console.ShowEventsAsync("50", "", "yes", "table", line =>
        {
            output.Add(line);
            gone.Cancel();
        }, gone.Token);
        Assert.Equal(new CommandResult(false, "the request was cancelled"), result);
        Assert.Equal("2026-01-01T00:00:00.000Z  h1  vip  web  backup to master  12.5", Assert.Single(output));
    }

    private Task<CommandResult> RunAsync(string palette, string command, params string[] switches) =>
        RunAsync(
            new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian())), TestTimeout, TestReloader.Create()),
            palette,
            command,
            switches);

    private Task<CommandResult> RunAsync(NodeConsole console, string palette, string command, string[] switches)
    {
        return Palettes.All.Single(known => known.Palette == palette && known.Name == command).RunAsync(
            new ManagedNode(console, _system), switches.Chunk(2).Select(pair => (pair[0], pair[1])), _ => { }, CancellationToken.None);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            Receive<AdminMessages.GetNodes>(_ => Sender.Tell(new AdminMessages.NodeTable(
                [new AdminMessages.NodeRow("h1", "10.77.0.11:4053", NodeStatus.Up, 100, 1, false, 0, 0, 0, 1, 1, 0.5, "")])));
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])));
            Receive<AdminMessages.MoveVip>(m => Sender.Tell(new AdminMessages.ChangeResult(m.Node == "h1", $"{m.Vip} to {m.Node}")));
            Receive<AdminMessages.DrainNode>(d =>
                Sender.Tell(new AdminMessages.ChangeResult(d.Node == "h1", $"{d.Node} {(d.Drain ? "drained" : "undrained")}")));
            Receive<AdminMessages.ExplainVip>(e => Sender.Tell(e.Vip == "web"
                ? new AdminMessages.ExplainTable([new AdminMessages.ExplainRow("rule", "", "h1", 0, null, "plan 3: kept on h1")], null)
                : new AdminMessages.ExplainTable([], $"there is no VIP {e.Vip}")));
            Receive<AdminMessages.WhatIf>(w =>
                Sender.Tell(new AdminMessages.WhatIfTable([new AdminMessages.WhatIfRow("web", "h1", "h2", w.Change, w.Node)], null)));
            Receive<EventMessages.GetEvents>(g => Sender.Tell(new EventMessages.EventTable(
                g.After > 0 ? [] : [new EventMessages.EventRow("2026-01-01T00:00:00.000Z", "h1", "vip", "web", "backup to master", 12.5)],
                1)));
            Receive<AdminMessages.ReleaseVip>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m.Vip} released")));
        }
    }
}
