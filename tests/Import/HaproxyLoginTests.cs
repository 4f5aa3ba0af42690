using System.Text.RegularExpressions;
using HaActors.Config.Routing;

namespace HaActors.Import.Tests;

public sealed class HaproxyLoginTests
{
    private const string Credentials = "YW5uOnNlY3JldA==";
    private const string Stats = "stats uri /\nstats auth bob:other\nstats auth ann:secret";
    private const string Userlist =
        "http-request auth unless { http_auth(u) }\nuserlist u\nuser bob insecure-password other\nuser ann insecure-password secret";

    [Theory]
    [InlineData(Stats)]
    [InlineData(Userlist)]
    public void Scheme_is_case_insensitive_and_credentials_are_case_sensitive(string lines)
    {
        using var proxy = new ImportedProxy(Import(lines).AssertValid());
        string[] accepted = [$"Basic {Credentials}", $"basic {Credentials}", $"bASIC {Credentials}"];
        string[] denied = ["Basic YW5uOnNLY3JldA==", $"Bearer {Credentials}", $"Basic x {Credentials}", $"Basic {Credentials}x", "Basic"];

        Assert.All(accepted, value => Assert.Contains(": GET /", Send(value)));
        Assert.All(denied, value => Assert.StartsWith("HTTP/1.1 401", Send(value)));

        string Send(string value) => proxy.SendRequest("/", "HTTP/1.1 204 No Content\r\n\r\n", out _, $"Authorization: {value}\r\n");
    }

    [Theory]
    [InlineData(Stats)]
    [InlineData(Userlist)]
    public void Credentials_appear_only_in_acl_values_that_are_hidden(string lines)
    {
        var acls = Regex.Matches(Import(lines).Text, @"""((?:\\.|[^""\\])*)""|[^\s""]+")
            .Where(token => token.Value.Contains(Credentials[..8], StringComparison.Ordinal))
            .Select(token => (token.Groups[1].Success ? token.Groups[1] : token).Value.Replace("\\\"", "\""))
            .ToArray();

        Assert.Equal(2, acls.Length);
        Assert.All(acls, acl => Assert.DoesNotContain(Credentials[..8], RuleSecrets.Hide("ha.frontends.in.acls.a", acl, true)));
    }

    [Fact]
    public void Local_status_pages_need_a_login_that_the_generated_backends_send()
    {
        const string Rule = "set-header Authorization \"Basic Ym9iOm90aGVy\"";
        var import = Import($"{Stats}\nhttp-request use-service prometheus-exporter if {{ path /metrics }}");

        import.AssertValid();
        Assert.Contains("viewers = [\"bob:other\", \"ann:secret\"]", import.Text);
        Assert.Equal(2, Regex.Count(import.Text.Replace("\\\"", "\""), Rule));
        Assert.DoesNotContain("Ym9i", RuleSecrets.Hide("ha.backends.stats-in.rules[0]", Rule, true));
    }

    [Fact]
    public void Allow_rule_does_not_let_other_clients_skip_the_login()
    {
        using var proxy = new ImportedProxy(Import($"{Stats}\nstats http-request allow if {{ src 10.0.0.1 }}").AssertValid());

        Assert.StartsWith("HTTP/1.1 401", proxy.SendRequest("/"));
    }

    private static ImportRun Import(string lines) =>
        ImportRun.Of(haproxy: $"listen in\nmode http\nbind *:80\nserver a 10.0.10.4:80\n{lines}\n");
}
