using System.Text.Json;
using HaActors.Config.Routing;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Net.Syntax;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Rules;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Routing;

public sealed class RuleSyntaxTests
{
    private static readonly string Hash = PasswordHash.Create("sesame");

    private static readonly string Site = TestConfig.Node + TestConfig.App + $$"""
        ha.frontends.www { bind = "*:80", mode = http, backend = app, acls.admin = "path /admin" }
        ha.userlists.staff.users = ["alice:{{Hash}}"]

        """;

    [Theory]
    [InlineData("use-bakend app", "use-bakend: unknown action; did you mean use-backend?")]
    [InlineData("deny\u00A0403", "character 5 is a no-break space (U+00A0); replace it")]
    [InlineData("deny if { hots a }", "hots: unknown condition; did you mean host?")]
    [InlineData("deny if { path_begin /a }", "path_begin: unknown condition; did you mean path-beg?")]
    [InlineData("deny if { req.hdr(host) a }", "req.hdr: unknown condition; did you mean hdr?")]
    [InlineData("deny unless admn", "admn: must be the name of an acl; did you mean admin?")]
    [InlineData("deny if path /a", "write an inline condition as { path ... }")]
    [InlineData("deny if {path /a}", "{path: put spaces around each brace")]
    [InlineData("deny if { path /a", "the closing brace is missing")]
    [InlineData("deny unles { path /a }", "unles {: expected if or unless")]
    [InlineData("deny if { host a,b }", "a,b: must be a host name")]
    [InlineData("deny if { percent 101 }", "101: must be a number, 0-100")]
    [InlineData("deny if { src-beg 10.0.0.1 }", "src-beg: expected src NETWORK...")]
    [InlineData("set-header X-A", "set-header: expected set-header NAME TEXT")]
    [InlineData("set-header X-A %[scr]", "scr: unknown variable; did you mean src?")]
    [InlineData("set-path %[path,lowr]", "lowr: unknown converter; did you mean lower?")]
    [InlineData("redirect schema https", "schema: unexpected word; did you mean scheme?")]
    [InlineData("reject", "reject: available only in connection-rules")]
    [InlineData("deny if { req.ssl_alpn h2 }", "alpn: available only in connection-rules of mode tcp")]
    [InlineData("deny if { first.path /a }", "available only in connection-rules of mode tcp")]
    [InlineData("deny if { first.auth-user a }", "first.auth-user: expected path")]
    [InlineData("deny if { payload(0) -i 53 }", "expected payload(OFFSET) HEX...")]
    [InlineData("deny if { payload(0) 535 }", "expected payload(OFFSET) HEX...")]
    [InlineData("return 200 file /a", "the content type is missing")]
    [InlineData("return 200 text/html file /dev/zero", "exceeds 1 MB")]
    [InlineData("basic-auth staf", "did you mean staff?")]
    [InlineData("basic-auth /nowhere", "/nowhere: must be a readable file")]
    [InlineData("set-var u %[auth_user]", "cannot be stored in a variable")]
    [InlineData("forward-auth nowhere /a", "backend")]
    public void Unknown_keyword_error_suggests_the_closest_valid_keyword(string rule, string message) =>
        Assert.Contains(message, TestConfig.ReadSingleError(Site + $"ha.frontends.www.rules = [\"{rule}\"]").Rule);

    [Theory]
    [InlineData("frontends.www", "set-header X-A %[be_name]", "be_name: available only in a backend's rules")]
    [InlineData("frontends.www", "redirect location /%[srv_name]", "srv_name: available only in response-rules")]
    [InlineData("backends.app", "set-header X-A %[srv_name]", "srv_name: available only in response-rules")]
    [InlineData("frontends.www", "deny if { percent(be_name) 5 }", "be_name: not available in percent")]
    public void Name_variable_is_rejected_where_it_has_no_value(string section, string rule, string message) =>
        Assert.Contains(message, TestConfig.ReadSingleError(Site + $"ha.{section}.rules = [\"{rule}\"]").Rule);

    [Fact]
    public void Example_of_every_rule_keyword_is_valid()
    {
        using var files = new TempFiles();
        foreach (var name in new[] { "users", "robots.txt", "sites.map", "nets.map" })
            files.Write(name, "");
        var ofSites = RuleAction.Keywords.Where(entry => entry.Stages is [RuleKind.BackendRequest]).ToList();
        var rules = RuleAction.Keywords.Except(ofSites).ToLookup(entry => entry.Stages.Contains(RuleKind.Request), entry => entry.Example);
        var templates = TemplateSyntax.Converters.Concat(RequestValues.All)
            .ToLookup(entry => entry.Name is "be_name" or "srv_name", entry => $"set-header X-A {entry.Example}");

        TestConfig.ReadValid(Site + $$"""
            ha.clients { country-file = "/c.mmdb", asn-file = "/a.mmdb" }
            ha.backends.login.rules = [deny]
            ha.scripts.tenants.file = "{{files.Write("tenants.lua", "function on_request() end function on_connection() end")}}"
            ha.sites."a.test:81" {
              to = "a:80", https = off, routes.b.to = "b:80"
              rules = {{JsonSerializer.Serialize(ofSites.Select(entry => entry.Example))}}
            }
            ha.frontends.www {
              rules-see-changes = true
              acls.all = {{JsonSerializer.Serialize(ConditionTable.Entries.Select(entry => entry.Example))}}
              rules = {{JsonSerializer.Serialize(rules[true].Concat(templates[false]))}}
              response-rules = {{JsonSerializer.Serialize(templates[true])}}
              connection-rules = {{JsonSerializer.Serialize(rules[false])}}
            }
            """.Replace("/etc/haactors", files.Folder));
    }

    [Theory]
    [InlineData("ha.frontends.www { rules = [\"basic-auth staff\"] }\nha.frontends.www.rules = [allow]")]
    [InlineData("ha.frontends.www.rules = [basic-auth staff]\nha.frontends.www.rules = null")]
    [InlineData("ha.frontends.www.rules = [\"basic-auth staff\"]\nha.frontends.www.rules = [\"basic-auth staff if admin\"]")]
    [InlineData("ha.frontend-defaults.rules = [\"forward-auth app /a\"]\nha.frontends.www.rules = [allow]")]
    [InlineData("ha.backends.app.rules = [\"basic-auth staff\"]\nha.backends.app.rules = []")]
    public void Reassigning_a_rule_list_is_an_error_if_it_drops_an_authentication_rule(string text) =>
        Assert.Contains("would drop their authentication", TestConfig.ReadSingleError(Site + text).Rule);

    [Theory]
    [InlineData("ha.frontends.www.rules = [\"basic-auth staff\"]\nha.frontends.www.rules += allow")]
    [InlineData("ha.frontends.www.rules = [\"basic-auth staff\"]\nha.frontends.www.rules = [\"basic-auth staff\", deny]")]
    [InlineData("ha.frontends.www.rules = [\"basic-auth staff realm \"${ha.node.name}]")]
    [InlineData("ha.frontends.www.rules = [\n# \"basic-auth staff\"\ndeny]\nha.frontends.www.rules = [allow]")]
    public void Rule_list_may_be_reassigned_if_no_authentication_rule_is_dropped(string text) => TestConfig.ReadValid(Site + text);

    [Theory]
    [InlineData("rules", "[deny]", "= [allow]", true)]
    [InlineData("rules", "[deny]", "= null", true)]
    [InlineData("connection-rules", "[reject]", "= []", true)]
    [InlineData("response-rules", "[\"del-header Server\"]", "= []", true)]
    [InlineData("rules", "[deny]", "+= allow", false)]
    [InlineData("rules", "[deny]", "= [allow, deny]", false)]
    [InlineData("rules", "[deny]", "= [allow] ${ha.frontends.www.rules}", false)]
    public void Reassignment_that_drops_a_non_authentication_rule_produces_a_warning(string key, string first, string second, bool warns)
    {
        var result = TestConfig.Text(Site + $"ha.frontends.www.{key} = {first}\nha.frontends.www.{key} {second}");

        Assert.Empty(result.Errors);
        Assert.Equal(warns ? 1 : 0, result.Warnings.Length);
        Assert.All(result.Warnings, warning => Assert.StartsWith($"ha.frontends.www.{key}: a later assignment drops 1 of", warning));
    }

    [Theory]
    [InlineData("rules = [\"set-query ?a=1\"]", "a leading ?")]
    [InlineData("rules = [\"set-query a=$1\"]", "replace-path")]
    [InlineData("rules = [\"replace-path (.*) ?a=1\"]", "needs a path")]
    [InlineData("rules = [\"deny if { ssl_c_s_dn(commonName) a }\"]", "The attributes are CN")]
    [InlineData("rules = [\"set-header A %[ssl_c_s_dn(CN,0)]\"]", "optional position")]
    [InlineData("balance = url_param", "url_param(NAME)")]
    [InlineData("cookie.prefix = on", "needs cookie.name")]
    [InlineData("cookie { name = S, prefix = on, secure = on }", "cannot be combined")]
    [InlineData("cookie { name = S, prefix = on }, servers.s1.cookie = \"a~b\"", "must not contain ~")]
    [InlineData("root = /srv, servers = null, fallback = \"i.php?a=1\"", "only with php")]
    [InlineData("root = /srv, proto = fastcgi, fallback = \"i.html?a=1\"", "only a .php script")]
    [InlineData("root = /srv, proto = fastcgi, fallback = \"i.php?a=$uri\"", "%[path]")]
    public void Setting_that_could_not_have_its_effect_is_rejected(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(Site + $"ha.backends.app {{ {keys} }}").Rule);

    [Fact]
    public void Tcp_frontend_cannot_use_a_backend_with_authentication() => Assert.Contains(
        "would bypass the authentication",
        TestConfig.ReadSingleError(
            Site + "ha.backends.app.rules = [\"basic-auth staff\"]\nha.frontends.raw { bind = \"*:81\", backend = app }").Rule);

    [Theory]
    [InlineData("bob:hunter2")]
    [InlineData("bob:$apr1$hunter2$truncated")]
    [InlineData("hunter2")]
    public void Invalid_user_entry_is_rejected_without_showing_its_content(string entry)
    {
        using var files = new TempFiles();
        foreach (var key in new[] { $"users = [\"{entry}\"]", $"file = \"{files.Write("users", entry)}\"" })
            Assert.DoesNotContain("hunter2", TestConfig.ReadSingleError(Site + $"ha.userlists.more.{key}").ToString());
    }

    [Theory]
    [InlineData("rules[0]", "deny unless { hdr(X-Pin) -m beg 4711 } { path /a }", "deny unless { hdr(X-Pin) -m beg (hidden) } { path /a }")]
    [InlineData("rules[0]", "allow if {cookie(pin) 4711}", "allow if {cookie(pin) (hidden)")]
    [InlineData("rules[0]", "set-query a=1&api_key=4711&b=2", "set-query a=1&api_key=(hidden)&b=2")]
    [InlineData("rules[0]", "set-path /a?token=4711", "set-path /a?token=(hidden)")]
    [InlineData("acls.a", "first.url /a?pin=4711", "first.url /a?pin=(hidden)")]
    [InlineData("limits.a.if", "!{ url_param(pin),lower 4711 }", "!{ url_param(pin),lower (hidden) }")]
    [InlineData("rules[0]", "basic-auth /etc/htpasswd if admin", "basic-auth /etc/htpasswd if admin")]
    public void Only_secret_values_are_redacted_in_inline_conditions(string key, string value, string shown) =>
        Assert.Equal(shown, Secrets.Redact($"ha.frontends.www.{key}", value));

    [Theory]
    [InlineData("ha.frontends.www.rules = [\"basic-auth FILE\"]")]
    [InlineData("ha.frontends.www.rules = [\"return 200 text/plain file FILE\"]")]
    [InlineData("ha.frontends.www.rules = [\"deny if { path -f FILE }\"]")]
    [InlineData("ha.userlists.more.file = \"FILE\"")]
    public void Editing_a_file_referenced_by_a_rule_counts_as_a_configuration_change(string key)
    {
        using var files = new TempFiles();
        var text = Site + key.Replace("FILE", files.Write("users", ""));
        var before = TestConfig.Text(text).Written;
        files.Write("users", $"bob:{Hash}");
        Assert.False(ConfigChanges.Between(before, TestConfig.Text(text).Written).IsEmpty);
    }
}
