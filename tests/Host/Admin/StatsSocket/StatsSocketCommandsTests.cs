using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Host.Commands;
using HaActors.Host.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.StatsSocket;

/// <summary>Queries, commands and error texts as in HAProxy 2.6. tests/Lab runs them against both programs.</summary>
public sealed class StatsSocketCommandsTests : IDisposable
{
    private readonly SocketUnderTest _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("set server", "Require 'backend/server'.")]
    [InlineData("set server nix/s1 state ready", "No such backend.")]
    [InlineData("set server app/BACKEND state ready", "No such server.")]
    [InlineData("set server app/s1 state", "'set server <srv> state' expects 'ready', 'drain' and 'maint'.")]
    [InlineData("set server app/s1 colour red", "usage: set server <backend>/<server> state | weight | addr")]
    [InlineData("set server app/s1 health down", "The health state of a server is set by its checks; use 'state' instead.")]
    [InlineData("set server app/s1 weight", "Require <weight> or <weight%>.")]
    [InlineData("set weight app/s1 257", "Absolute weight can only be between 0 and 256 inclusive.")]
    [InlineData("set weight app/s1 -1%", "Relative weight must be positive.")]
    [InlineData("get weight app/s9", "No such server.")]
    [InlineData("disable frontend", "A frontend name is expected.")]
    [InlineData("disable frontend app", "No such frontend.")]
    [InlineData("disable frontend raw", "All sockets are already disabled.")]
    [InlineData("enable frontend www", "All sockets are already enabled.")]
    [InlineData("shutdown session", "Session pointer expected (use 'show sess').")]
    [InlineData("shutdown session 0x1", "No such session (use 'show sess').")]
    [InlineData("shutdown session 26", "No such session (use 'show sess').")]
    [InlineData("show sess 0x1", "Session not found.")]
    [InlineData("show table nix", "No such table")]
    [InlineData("show servers state nix", "Can't find backend.")]
    [InlineData("set timeout cli 0", "Invalid timeout value.")]
    public void Invalid_command_is_rejected_with_the_haproxy_message(string command, string reply)
    {
        Assert.Equal($"{reply}\n\n", _node.Send(command));
        Assert.DoesNotContain(_node.Commands, message => message is not AdminMessages.KillSessions);
    }

    [Fact]
    public void Haproxy_socket_commands_are_translated_to_the_same_actor_messages_as_pbm_commands()
    {
        Assert.Equal("\n\n\n\n\n\n\n\n", _node.Send(
            "set server app/s1 state drain;set server app/s2 weight 50%;set weight app/s1 7;disable server app/s1;enable server "
            + "app/s1;disable frontend www"
            + ";shutdown session 0x1a;shutdown sessions server app/s2"));
        Assert.Equal(
            [
                new AdminMessages.SetServer("app", "s1", AdminState.Drain, null),
                new AdminMessages.SetServer("app", "s2", null, 25),
                new AdminMessages.SetServer("app", "s1", null, 7),
                new AdminMessages.SetServer("app", "s1", AdminState.Maint, null),
                new AdminMessages.SetServer("app", "s1", AdminState.Ready, null),
                new AdminMessages.SetFrontend("www", AdminState.Drain),
                new AdminMessages.KillSessions(new SessionFilter(26)),
                new AdminMessages.KillSessions(new SessionFilter(Backend: "app", Server: "s2")),
            ],
            _node.Commands);
    }

    [Fact]
    public void Command_is_logged_as_an_event_with_its_origin()
    {
        _node.Send("disable server app/s1;enable frontend www;disable frontend www");
        foreach (var subject in new[] { "app/s1", "www" })
        {
            Assert.True(_node.Events.TryTake(out var logged, TimeSpan.FromSeconds(20)));
            Assert.Equal(new EventMessages.CommandExecuted(subject, "said, by HAProxy's socket", "said, by an operator"), logged);
        }
    }

    [Fact]
    public void Frontend_can_be_disabled_and_enabled_in_immediate_succession()
    {
        Assert.Equal(
            "\n\nAll sockets are already enabled.\n\n\n\n",
            _node.Send("disable frontend www;enable frontend www;enable frontend www;enable frontend raw;disable frontend raw"));
        Assert.Equal(
            [
                new AdminMessages.SetFrontend("www", AdminState.Drain),
                new AdminMessages.SetFrontend("www", AdminState.Ready),
                new AdminMessages.SetFrontend("raw", AdminState.Ready),
                new AdminMessages.SetFrontend("raw", AdminState.Drain),
            ],
            _node.Commands);
    }

    [Theory]
    [InlineData("get weight app/s1", "70 (initial 100)\n\n")]
    [InlineData("show backend", "# name\napp\n\n")]
    [InlineData("show cli level", "admin\n\n")]
    [InlineData("show table", "# table: app, type: ip, size:1000, used:1\n\n")]
    [InlineData(
        "show table app", "# table: app, type: ip, size:1000, used:1\n0x1: key=192.0.2.1 use=0 exp=12500 server_id=2 server_key=s2\n\n")]
    [InlineData("show sess", "0x1a: proto=tcpv4 src=192.0.2.1:1111 fe=www be=app srv=s1 age=61s phase=data in=10 out=20\n\n")]
    [InlineData(
        "help get weight",
        "The following commands are valid at this level:\n  get weight <bk>/<srv>                   : "
        + "show a server's current and configured weight\n\n")]
    public void Queries_return_the_expected_reply(string command, string reply) => Assert.Equal(reply, _node.Send(command));

    [Fact]
    public void Show_servers_state_uses_version_1_of_the_haproxy_format()
    {
        var lines = _node.Send("show servers state app").Split('\n');
        Assert.Equal("1", lines[0]);
        Assert.StartsWith("# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight ", lines[1]);
        Assert.Equal("3 app 1 s1 10.77.0.12 2 0 70 100 0 6 3 4 6 0 0 0 - 8080 - 0 0 - - 0", lines[2]);
        Assert.Equal("3 app 2 s2 - 0 0 50 50 0 8 2 0 6 0 0 0 web.example 8080 - 0 0 - - 0", lines[3]);
    }

    [Theory]
    [InlineData("show stat", "www/FRONTEND raw/FRONTEND app/s1 app/s2 app/BACKEND")]
    [InlineData("show stat 3 -1 -1", "app/s1 app/s2 app/BACKEND")]
    [InlineData("show stat app 4 2", "app/s2")]
    [InlineData("show stat -1 3 -1", "www/FRONTEND raw/FRONTEND app/BACKEND")]
    [InlineData("show stat up", "www/FRONTEND raw/FRONTEND app/s1 app/BACKEND")]
    public void Statistics_can_be_filtered(string command, string names) => Assert.Equal(
        names,
        string.Join(
            ' ',
            _node.Send(command)
                .Split('\n')
                .Where(line => line.Length > 0 && line[0] != '#')
                .Select(line => string.Join('/', line.Split(',')[..2]))));

    [Fact]
    public void Statistics_are_available_in_the_haproxy_typed_and_json_formats()
    {
        Assert.Contains("\nS.3.1.7.stot.1:MCP:u64:8\n", _node.Send("show stat -1 4 1 typed"));
        Assert.Contains(
            """{"objType":"Server","proxyId":3,"id":1,"field":{"pos":7,"name":"stot"},"processNum":1,"tags":{"origin":"""
                + "\"Metric\""
                + ""","nature":"Counter","scope":"Process"},"value":{"type":"u64","value":8}}""",
            _node.Send("show stat json"));
        Assert.Contains("\n19.CumReq.1:MCP:u32:12\n", _node.Send("show info typed"));
    }

    [Fact]
    public void Version_begins_with_that_of_the_haproxy_whose_socket_the_node_follows()
    {
        var info = _node.Send("show info");
        Assert.StartsWith("Name: HAProxy\n", info);
        Assert.Matches(@"\nUptime: 0d \d+h\d\dm\d\ds\n", info);
        Assert.Contains($"\nVersion: 2.6.0-haactors-{VersionInfo.Product}\n", info);
        Assert.Contains($"\nHaActors_release: {VersionInfo.Product}\n", info);
    }

    [Theory]
    [InlineData("shop.example.com/10.0.0.21:8080", "site-shop_example_com", "10_0_0_21_8080")]
    [InlineData("site-shop_example_com/10_0_0_21_8080", "site-shop_example_com", "10_0_0_21_8080")]
    [InlineData("shop.example.com/10.0.0.99:8080", "site-shop_example_com", "10.0.0.99:8080")]
    [InlineData("#3/#1", "#3", "#1")]
    public void Server_can_be_named_as_the_log_prints_it(string text, string backend, string server)
    {
        const string Site = TestConfig.Node + """ha.sites."shop.example.com" { to = "10.0.0.21:8080", https = off }""";
        var context = new StatsSocketContext("h1");
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), TestConfig.Text(Site), () => TestConfig.Machine);
        context.Attach(new NodeConsole(Akka.Actor.ActorRefs.Nobody, TimeSpan.Zero, reloader));

        Assert.Equal((backend, server), context.ResolveServer(text));
    }

    [Fact]
    public void Clear_counters_command_resets_totals_and_keeps_gauges()
    {
        Assert.Equal("\n", _node.Send("clear counters all"));
        Assert.Equal([AdminMessages.ResetPeaks.Instance], _node.Commands);
        Assert.StartsWith("app,s1,0,0,2,0,,0,0,0,", _node.Send("show stat app 4 1").Split('\n')[1]);
    }

    [Theory]
    [InlineData("add acl a.lst 192.0.2.1")]
    [InlineData("commit map @1 a.map")]
    [InlineData("clear table app")]
    public void Refusal_of_a_command_that_haproxy_allows_an_operator_names_the_key(string command)
    {
        using var node = new SocketUnderTest(PbmLevel.Operator);
        Assert.Equal("Permission denied\nThis command needs ha.admin.haproxy-socket.level = admin.\n\n", node.Send(command));
    }

    [Fact]
    public void Experimental_mode_is_accepted_and_a_missing_command_gets_advice()
    {
        Assert.Equal("\n", _node.Send("experimental-mode on"));
        Assert.StartsWith("Unknown command 'commit ssl'. Instead: replace", _node.Send("commit ssl cert a.pem"));
    }

    [Fact]
    public void User_level_cannot_change_state_or_list_sessions()
    {
        using var node = new SocketUnderTest(PbmLevel.User);
        Assert.Equal(
            "Permission denied\n\nPermission denied\n\nPermission denied\n\n", node.Send("disable server app/s1;show sess;operator"));
        Assert.DoesNotContain("disable", node.Send("help"));
        Assert.Empty(node.Commands);
        // A session can lower its level but never raise it.
        Assert.Equal("\nPermission denied\n\nPermission denied\n\n", _node.Send("operator;clear counters all;disable server app/s1"));
        Assert.Empty(_node.Commands);
    }
}
