using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands;

public sealed class ConfigShowTests
{
    private const string Secret = "hunter2";

    [Theory]
    [InlineData("ha.vip-defaults { protocol = vrrp2, password = hunter2 }", "(hidden)")]
    [InlineData("ha.admin.http.auth = [\"bob:hunter2\"]", "(hidden)")]
    [InlineData("ha.backends.app.check { type = redis, password = hunter2 }", "(hidden)")]
    [InlineData("ha.backends.app.check { type = http, headers = [\"X-Me: hunter2\"] }", "X-Me: (hidden)")]
    [InlineData("ha.backends.app.check { type = http, body = \"a=hunter2\" }", "(hidden)")]
    [InlineData("ha.backends.app.check { type = send-expect, script = [\"send hunter2\"] }", "send (hidden)")]
    [InlineData("ha.backends.app.check { type = http, uri = \"/up?key=hunter2\" }", "/up?key=(hidden)")]
    [InlineData("ha.backends.app.check { type = http, uri = \"/up?k=hunter2\" }", "/up?k=(hidden)")]
    [InlineData("ha.backends.app.notify-down = [/bin/tell, \"https://chat/?key=hunter2\"]", "https://chat/?key=(hidden)")]
    [InlineData("ha.backends.app.check { type = program, command = /bin/mysql, arguments = [-phunter2] }", "-p(hidden)")]
    [InlineData("ha.backends.app.notify-down = [/bin/tell, -p, hunter2]", "(hidden)")]
    [InlineData("ha.backends.app.notify-down = [/bin/tell, --password, hunter2]", "(hidden)")]
    [InlineData("ha.backends.app.notify-down = [/bin/tell, \"https://bob:hunter2@chat/\"]", "https://bob:(hidden)@chat/")]
    [InlineData(
        "ha.frontends.www { bind = \"*:80\", backend = app, mode = http, rules = [\"set-header Authorization hunter2\"] }",
        "set-header Authorization (hidden)")]
    [InlineData("akka.remote.dot-netty.tcp.ssl.certificate.password = hunter2", "(hidden)")]
    [InlineData(
        "ha.frontends.www { bind = \"*:80\", mode = http, acls.a = \"hdr(Authorization) 'Basic hunter2'\" }",
        "hdr(Authorization) (hidden)")]
    [InlineData("ha.backends.app.acls.a = [\"path /\", \"hdr-sub(Cookie) -i id=hunter2 other\"]", "hdr-sub(Cookie) -i (hidden)")]
    [InlineData("ha.backends.app.rules = [\"add-header X-Friend hunter2\"]", "add-header X-Friend (hidden)")]
    public void Config_show_output_redacts_secrets_and_keeps_other_values(string line, string shown)
    {
        var result = TestConfig.Text(TestConfig.Node + TestConfig.App + line);
        Assert.Empty(result.Errors);
        var table = new Reloader(ConfigSource.FromFile("node.conf"), result, () => TestConfig.Machine).Show(RowFormat.Json).Text;
        Assert.DoesNotContain(Secret, table);
        Assert.Contains($"\"{shown}\"", table);
        Assert.Equal(1, table.Split(Secrets.Hidden).Length - 1);
        Assert.Contains("10.77.0.12:8080", table);
    }
}
