using HaActors.Host.Admin.Commands;
using HaActors.Host.Config;

namespace HaActors.Host.Tests.Config;

/// <summary>Secrets from the configuration never appear in tables or errors.</summary>
public sealed class SecretsTests
{
    private const string Secret = "hunter2";

    // Each line is invalid and contains the secret.
    [Theory]
    [InlineData("ha.vip-defaults.password = hunter2")]
    [InlineData("ha.vip-defaults { protocol = vrrp2, password = hunter2hunter2 }")]
    [InlineData("ha.vip-defaults.pasword = hunter2")]
    [InlineData("ha.password = hunter2")]
    [InlineData("password = hunter2")]
    [InlineData("ha.vip-defaults { password \"hunter2\" }")]
    [InlineData("ha.vip-defaults { password \"hunter2\" = }")]
    [InlineData("ha.vip-defaults { password \"hunter2\" = x }")]
    [InlineData("ha.vip-defaults { pasword hunter2 { a = b } }")]
    [InlineData("ha.admin.http { auth bob:hunter2 x = y }")]
    [InlineData("ha.vip-defaults { password = \"hunter2 }")]
    [InlineData("ha.backends.app.check { type = tcp, password = hunter2 }")]
    [InlineData("ha.backends.app.check { type = redis, password = \"hunter2\\u0007\" }")]
    [InlineData("ha.backends.app.check { type = http, headers = [\"Authorization hunter2\"] }")]
    [InlineData("ha.backends.app.check { type = http, headers = [\"Connection: hunter2\"] }")]
    [InlineData("ha.backends.app.check { type = tcp, body = hunter2 }")]
    [InlineData("ha.backends.app.check { type = send-expect, script = [\"say hunter2\"] }")]
    [InlineData("ha.admin.http.auth = hunter2")]
    [InlineData("ha.admin.http.auht = \"bob:hunter2\"")]
    [InlineData("ha.frontends.www { bind = \"*:80\", backend = app, mode = http, rules = [\"set-heder Authorization hunter2\"] }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", mode = http, rules = [\"set-heder X-Friend hunter2\"] }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", mode = http, rules = [\"set-header X-Friend 'hunter2\"] }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", mode = http, rules = [\"set-header X-Friend hunter2 if unknown\"] }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", mode = http, acls.friend = \"hdr-reg(X-Friend) (hunter2\" }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", mode = http, acls.friend = \"hrd(X-Friend) hunter2\" }")]
    public void Error_does_not_reveal_the_secret(string line)
    {
        var errors =
            TestConfig.Text($"{TestConfig.Node}{TestConfig.App}ha.vips.web {{ id = 1, addresses = [\"10.77.0.101/24\"] }}\n{line}").Errors;
        Assert.NotEmpty(errors);
        Assert.DoesNotContain(errors, error => error.ToString().Contains(Secret, StringComparison.Ordinal));
    }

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

    [Theory]
    [InlineData("acls.a", "fhdr(X-Friend) hunter2", "fhdr(X-Friend) (hidden)")]
    [InlineData("acls.a[1]", "var(txn.id) hunter2", "var(txn.id) (hidden)")]
    [InlineData("acls.a", "url-beg /hook?sig=hunter2 /other", "url-beg /hook?sig=(hidden) /other")]
    [InlineData("rules[0]", "set-header X-Friend 'a hunter2' if a or b", "set-header X-Friend (hidden) if a or b")]
    [InlineData("rules[0]", "set-header X-Friend %[ssl_fc,iif(hunter2,no)]", "set-header X-Friend (hidden)")]
    [InlineData("rules[0]", "replace-header Cookie (.*) id=hunter2", "replace-header Cookie (hidden)")]
    [InlineData("rules[0]", "set-var id hunter2", "set-var id (hidden)")]
    [InlineData("rules[0]", "return 200 hdr Set-Cookie id=hunter2 hdr X-A b", "return 200 hdr Set-Cookie (hidden) hdr X-A b")]
    [InlineData("response-rules[0]", "add-header Set-Cookie id=hunter2", "add-header Set-Cookie (hidden)")]
    [InlineData("acls.a", "hdr(host) -i www.example.com", null)]
    [InlineData("acls.a", "hdr(X-Friend) -f /etc/friends.lst", null)]
    [InlineData("acls.a", "src-rate(all,10s) gt 20", null)]
    [InlineData("rules[0]", "set-header X-Client %[src]:%[src_port]", null)]
    [InlineData("rules[0]", "set-header X-Forwarded-Proto https if a", null)]
    [InlineData("rules[0]", "replace-path /api/(.*) /x", null)]
    [InlineData("response-rules[0]", "set-header X-Served-By blue", null)]
    public void Possible_credentials_are_redacted_from_rules_and_acls(string key, string line, string? shown) =>
        Assert.Equal(shown ?? line, Secrets.Redact($"ha.frontends.www.{key}", line));

    [Theory]
    [InlineData("set-header X-Environment production", false)]
    [InlineData("set-header X-Shared-Key hunter2", true)]
    public void File_permission_warning_treats_only_well_known_credential_headers_as_secrets(string line, bool isSecret) =>
        Assert.Equal(isSecret, line != Secrets.Redact("ha.frontends.www.rules[0]", line, onlyKnownSecrets: true));
}
