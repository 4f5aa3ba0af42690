using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Commands;

public sealed class NodeConsoleTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("console-test");

    public void Dispose() => _system.Terminate().Wait(TestTimeout);

    private NodeConsole Console(TimeSpan? limit = null) =>
        new(_system.ActorOf(Props.Create(() => new Guardian())), limit ?? TestTimeout, TestReloader.Create());

    [Theory]
    [InlineData("status", "served")]
    [InlineData("vip", "web")]
    [InlineData("node", "h1")]
    [InlineData("lb", "s1")]
    [InlineData("traffic", "www")]
    [InlineData("health", "L7OK")]
    [InlineData("limit", "crowd")]
    [InlineData("counters", "BadChecksum")]
    public async Task Show_command_prints_every_status_table_as_text_and_as_json(string subject, string mark)
    {
        var table = await Console().ShowAsync(subject, "table");
        var json = await Console().ShowAsync(subject, "json");
        Assert.True(table.Ok && json.Ok);
        Assert.Contains(mark, table.Text);
        Assert.StartsWith("[", json.Text);
        Assert.Contains(mark, json.Text);
    }

    [Fact]
    public async Task Unknown_output_format_is_rejected()
    {
        var result = await Console().ShowAsync("vip", "yaml");
        Assert.Equal(new CommandResult(false, "-o yaml: must be table, wide or json"), result);
    }

    [Theory]
    [InlineData("web", "h1", true)]
    [InlineData("web", "h9", false)]
    public async Task Vip_move_command_returns_the_result_from_the_placement_planner(string vip, string node, bool ok)
    {
        Assert.Equal(new CommandResult(ok, $"{vip} to {node}"), await Console().MoveVipAsync(vip, node));
    }

    [Theory]
    [InlineData("192.0.2.0/24", "1d", "", "AddBan { Network = 192.0.2.0/24, Time = 1.00:00:00, Cause = an operator }")]
    [InlineData(
        "192.0.2.1/24", "1d", "", "-network 192.0.2.1/24: must be an address or a network such as 10.0.0.0/8, with no host bits set")]
    [InlineData("0.0.0.0/0", "1d", "", "-network 0.0.0.0/0: must be /8 or longer (IPv6: /16 or longer)")]
    [InlineData("192.0.2.1", "10", "", "-time 10: must be a duration with a unit, 1s-365d")]
    [InlineData("192.0.2.1", "1h", "a\nb", "-reason: must have 100 characters at most, and no control characters")]
    public async Task Ban_command_accepts_valid_arguments_and_explains_invalid_ones(
        string network, string time, string reason, string text) =>
        Assert.Equal(text, (await Console().AddBanAsync(network, time, reason)).Text);

    [Theory]
    [InlineData("s1", "drain", "", "SetServer { Backend = app, Server = s1, State = Drain, Weight =  }")]
    [InlineData("", "maint", "0", "SetServer { Backend = app, Server = , State = Maint, Weight = 0 }")]
    [InlineData("s1", "", "configured", "SetServer { Backend = app, Server = s1, State = , Weight = -1 }")]
    [InlineData("s1", "sleepy", "", "-state sleepy: must be one of ready, drain, maint")]
    [InlineData("s1", "", "257", "-weight 257: must be 0-256, or configured")]
    public async Task Set_server_command_accepts_valid_arguments_and_explains_invalid_ones(
        string server, string state, string weight, string text) =>
        Assert.Equal(text, (await Console().SetServerAsync("app", server, state, weight)).Text);

    [Theory]
    [InlineData("drain", true)]
    [InlineData("maint", false)]
    [InlineData("sleepy", false)]
    public async Task Set_frontend_command_accepts_only_the_states_ready_and_drain(string state, bool ok) =>
        Assert.Equal(ok, (await Console().SetFrontendAsync("www", state)).Ok);

    [Fact]
    public async Task Sessions_are_shown_as_text_and_as_json()
    {
        Assert.Contains("192.0.2.1:1111", (await Console().ShowSessionsAsync("", "", "", "table")).Text);
        Assert.Contains("\"server\":\"s1\"", (await Console().ShowSessionsAsync("", "app", "s1", "json")).Text);
        Assert.Equal("-o xml: must be table, wide or json", (await Console().ShowSessionsAsync("", "", "", "xml")).Text);
    }

    [Theory]
    [InlineData("17", "", "", true)]
    [InlineData("", "www", "", true)]
    [InlineData("", "", "s1", true)]
    [InlineData("", "", "", false)]
    [InlineData("x", "", "", false)]
    public async Task Kill_sessions_command_requires_a_valid_session_filter(string id, string frontend, string server, bool ok) =>
        Assert.Equal(ok, (await Console().KillSessionsAsync(id, frontend, "", server)).Ok);

    [Fact]
    public async Task Vip_release_command_returns_the_result_from_the_placement_planner()
    {
        Assert.Equal(new CommandResult(true, "web released"), await Console().ReleaseVipAsync("web"));
    }

    [Fact]
    public async Task Unresponsive_node_yields_a_timeout_message()
    {
        var console =
            new NodeConsole(_system.ActorOf(Props.Create(() => new Silent())), TimeSpan.FromMilliseconds(100), TestReloader.Create());
        Assert.Equal(
            new CommandResult(false, "this node did not respond within 0.1 s") { IsTransient = true },
            await console.ShowAsync("vip", "table"));
    }

    [Fact]
    public async Task Truncated_listing_includes_a_warning_with_the_row_limit() =>
        Assert.Contains("10000", (await Console().ShowAsync("ban", "json")).Warning);

    [Fact]
    public async Task Stick_tables_can_be_listed_and_queried()
    {
        Assert.Contains("\"on\":\"src\"", (await Console().ShowStickTableAsync("", "", "", "json")).Text);
        Assert.Contains(
            "\"key\":\"192.0.2.1\",\"server\":\"s1\"", (await Console().ShowStickTableAsync("app", "192.0.2.1", "", "json")).Text);
        Assert.Equal(
            new CommandResult(false, "backend mail has no stick table"), await Console().ShowStickTableAsync("mail", "", "", "table"));
        Assert.Equal(
            new CommandResult(false, "-key and -server require -backend"), await Console().ShowStickTableAsync("", "x", "", "table"));
        Assert.Equal("-o xml: must be table, wide or json", (await Console().ShowStickTableAsync("", "", "", "xml")).Text);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable(
                [new AdminMessages.VipRow("web", "10.77.0.101/24", "h1", "master", 254, "h1", "", "priority")])));
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])));
            Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable([])));
            Receive<AdminMessages.GetNodes>(_ => Sender.Tell(new AdminMessages.NodeTable(
                [new AdminMessages.NodeRow("h1", "10.77.0.11:4053", NodeStatus.Up, 100, 1, false, 0, 0, 0, 1, 1, 0.5, "")])));
            Receive<AdminMessages.GetServers>(_ => Sender.Tell(new AdminMessages.ServerTable(
                [new AdminMessages.ServerRow("app", "s1", "10.77.0.12:8080", "up", "ready", "L4OK", 100, 0, 0)])));
            Receive<ClientMessages.GetLimits>(_ =>
                Sender.Tell(new ClientMessages.LimitTable([new("www", "crowd", "src conn-rate 20/10s", "ban 10m", 5)])));
            Receive<AdminMessages.GetCounters>(_ => Sender.Tell(new AdminMessages.CounterTable(
                [new AdminMessages.CounterRow("adverts", "dropped", "BadChecksum", 3)])));
            Receive<AdminMessages.GetTraffic>(_ =>
                Sender.Tell(new AdminMessages.TrafficTable(
                    [new(TrafficType.Frontend, "", "www", "h1", FrontendState.Open, 2, 1, 0, 5, 9, 100, 200)])));
            Receive<AdminMessages.GetHealth>(_ => Sender.Tell(new AdminMessages.HealthTable(
                [new AdminMessages.HealthRow("app", "s1", "h1", "up", "L7OK", "200 OK", 1.5, "")])));
            Receive<AdminMessages.MoveVip>(m => Sender.Tell(new AdminMessages.ChangeResult(m.Node == "h1", $"{m.Vip} to {m.Node}")));
            Receive<ClientMessages.GetBans>(_ => Sender.Tell(new ClientMessages.BanTable([]) { IsTruncated = true }));
            Receive<ClientMessages.AddBan>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m}")));
            Receive<AdminMessages.SetServer>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m}")));
            Receive<AdminMessages.GetSessions>(m => Sender.Tell(new AdminMessages.SessionTable(
                [new AdminMessages.SessionRow(17, "192.0.2.1:1111", "www", "app", m.Which.Server ?? "any", "data", 1.5, 10, 20)])));
            Receive<AdminMessages.GetStickTables>(_ =>
                Sender.Tell(new AdminMessages.StickTables([new AdminMessages.StickTableRow("app", "ip", "src", 1000, 3, 1800)])));
            Receive<AdminMessages.GetStickEntries>(m => Sender.Tell(m.Backend == "app"
                ? new AdminMessages.StickEntries([new AdminMessages.StickRow("app", m.Key ?? "", "s1", 12.5)], null)
                : new AdminMessages.StickEntries([], $"backend {m.Backend} has no stick table")));
            Receive<AdminMessages.KillSessions>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m.Which}")));
            Receive<AdminMessages.GetTrafficCsv>(_ => Sender.Tell(new AdminMessages.TrafficCsv([], new DataPlaneCounters([], []))));
            Receive<AdminMessages.SetFrontend>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m}")));
            Receive<AdminMessages.ReleaseVip>(m => Sender.Tell(new AdminMessages.ChangeResult(true, $"{m.Vip} released")));
        }
    }

    private sealed class Silent : ReceiveActor
    {
        public Silent() => ReceiveAny(_ => { });
    }
}
