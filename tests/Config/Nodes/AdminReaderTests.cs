using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

/// <summary>Access to the admin interfaces, and the accounts that run the node's programs.</summary>
public sealed class AdminReaderTests
{
    [Fact]
    public void Pbm_listens_on_a_unix_socket_and_a_loopback_port_by_default_and_is_read_only_for_other_accounts()
    {
        var pbm = TestConfig.ReadValid(TestConfig.Node).Admin.Pbm;
        Assert.Equal(
            ("/run/haactors/pbm.sock", "haactors", PbmLevel.User, PbmLevel.User), (pbm.Socket, pbm.Group, pbm.Others, pbm.Remote));
        Assert.Equal("127.0.0.1:9110", pbm.Endpoint!.ToString());
    }

    [Fact]
    public void Pbm_tcp_port_and_unix_socket_can_be_disabled()
    {
        var pbm = TestConfig.ReadValid(TestConfig.Node + "ha.admin.pbm { host = \"\", socket = \"\", group = \"\" }").Admin.Pbm;
        Assert.Equal((null, "", ""), (pbm.Endpoint, pbm.Socket, pbm.Group));
    }

    [Theory]
    [InlineData("host = \"::1\"", "must be an IPv4 address, or empty to disable the port")]
    [InlineData("socket = pbm.sock", "must be the absolute path of a socket file, at most 107 bytes, or empty")]
    [InlineData("socket = \"/run/\"", "must be the absolute path")]
    [InlineData(
        "socket = /0123456789/0123456789/0123456789/0123456789/0123456789/0123456789/0123456789/0123456789/0123456789/01234567",
        "must be the absolute path")]
    [InlineData("group = \"a b\"", "must be the name of an account or group")]
    [InlineData("others = all", "must be one of: none, user, deploy, operator, admin")]
    [InlineData("remote = yes", "must be one of: none, user, deploy, operator, admin")]
    public void Rejects_invalid_pbm_settings(string line, string rule) =>
        Assert.StartsWith(rule, TestConfig.ReadSingleError($"{TestConfig.Node}ha.admin.pbm.{line}").Rule);

    [Theory]
    [InlineData("/run/haproxy/admin.sock", "/run/haproxy/admin.sock")]
    [InlineData("9999", "127.0.0.1:9999")]
    [InlineData("10.77.0.11:9999", "10.77.0.11:9999")]
    public void Stats_socket_can_bind_to_a_unix_socket_path_or_a_tcp_port(string bind, string endpoint)
    {
        Assert.Null(TestConfig.ReadValid(TestConfig.Node).Admin.HaproxySocket);
        var socket = TestConfig.ReadValid(
            $"{TestConfig.Node}ha.admin.haproxy-socket {{ bind = \"{bind}\", mode = 600, level = admin }}").Admin.HaproxySocket!;
        Assert.Equal(
            (endpoint, UnixFileMode.UserRead | UnixFileMode.UserWrite, PbmLevel.Admin),
            (socket.Endpoint.ToString(), socket.Mode, socket.Level));
    }

    [Theory]
    [InlineData("bind = 9999", PbmLevel.Operator)]
    [InlineData("bind = \"*:9999\"", PbmLevel.User)]
    [InlineData("bind = \"*:9999\", level = operator", PbmLevel.Operator)]
    public void Stats_socket_beyond_loopback_shows_no_clients_by_default(string keys, PbmLevel level) => Assert.Equal(
        level, TestConfig.ReadValid($"{TestConfig.Node}ha.admin.haproxy-socket {{ {keys} }}").Admin.HaproxySocket!.Level);

    [Theory]
    [InlineData("bind = admin.sock", "must be the absolute path of a socket file, at most 107 bytes, a port of 127.0.0.1")]
    [InlineData("bind = 70000", "must be the absolute path of a socket file")]
    [InlineData("mode = 668", "must be three octal digits")]
    [InlineData("group = \"a b\"", "must be the name of an account or group")]
    [InlineData("level = none", "must be one of: user, operator, admin")]
    public void Rejects_invalid_stats_socket_settings(string line, string rule) =>
        Assert.StartsWith(rule, TestConfig.ReadSingleError($"{TestConfig.Node}ha.admin.haproxy-socket.{line}").Rule);

    [Fact]
    public void Petabridge_is_off_by_default_and_read_only_when_turned_on()
    {
        Assert.Null(TestConfig.ReadValid(TestConfig.Node).Admin.Petabridge);
        var on = TestConfig.ReadValid($"{TestConfig.Node}ha.admin.petabridge.bind = \"127.0.0.1:9111\"").Admin.Petabridge!;
        Assert.Equal(("127.0.0.1:9111", PbmLevel.User), ($"{on.Endpoint}", on.Level));
    }

    [Theory]
    [InlineData("9111", "must be \"ADDRESS:PORT\"")]
    [InlineData("127.0.0.1:9110", "127.0.0.1:9110 is already used by ha.admin.pbm.port")]
    public void Rejects_an_unusable_Petabridge_address(string bind, string rule) =>
        Assert.StartsWith(rule, TestConfig.ReadSingleError($"{TestConfig.Node}ha.admin.petabridge.bind = \"{bind}\"").Rule);

    [Theory]
    [InlineData("ha.node.script-user = \"a:b:c\"")]
    [InlineData("ha.node.script-user = \"0\"")]
    [InlineData("ha.vip-defaults.script-user = \"a b\"")]
    public void Rejects_an_invalid_script_user(string line) =>
        Assert.StartsWith("must be ACCOUNT, \"ACCOUNT:GROUP\" or empty", TestConfig.ReadSingleError(TestConfig.Node + line).Rule);
}
