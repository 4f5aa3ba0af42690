namespace HaActors.Import.Tests;

/// <summary>TCP frontends in files that also have HTTP backends or conditions.</summary>
public sealed class HaproxyMixedModeTests
{
    private const string Server = "server a 10.0.10.5:80\n";
    private const string Inspect = "tcp-request inspect-delay 5s\ntcp-request content accept if HTTP\n";
    private const string DefaultToWeb = "use_backend plain if { src 192.0.2.9 }\ndefault_backend web";
    private const string RuleToWeb = "use_backend web if { src 192.0.2.9 }\ndefault_backend plain";

    [Theory]
    [InlineData(DefaultToWeb, Server + "redirect scheme https if !{ ssl_fc }", "plain", "nobody")]
    [InlineData(DefaultToWeb, "", "plain", "nobody")]
    [InlineData(RuleToWeb, Server + "http-request deny if { path /admin }", "nobody", "plain")]
    [InlineData(RuleToWeb, Server + "http-response deny if { status 500 }", "nobody", "plain")]
    public void Only_the_route_to_a_backend_that_needs_http_is_closed(string routes, string web, string selected, string fallback)
    {
        var import = Import(routes, web);

        Assert.Single(import.AssertValid().Frontends);
        Assert.Contains($"use-backend {selected} if", import.Text);
        Assert.Contains($"backend = {fallback}", import.Text);
        Assert.DoesNotContain("reject", import.Text);
        Assert.Single(import.Warnings, warning => warning.Contains("the route from frontend in", StringComparison.Ordinal));
        Assert.DoesNotContain(import.Warnings, warning => warning.Contains("ha.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(RuleToWeb, true)]
    [InlineData("use_backend %[lua.pick]", false)]
    public void Http_settings_are_reported_only_for_backends_that_a_route_reaches(string routes, bool isReported) => Assert.Equal(
        isReported, Import(routes, Server).Warnings.Any(warning => warning.Contains("HTTP settings", StringComparison.Ordinal)));

    [Theory]
    [InlineData("HTTP")]
    [InlineData("{ path_beg /disk }")]
    public void Warning_about_an_http_condition_names_the_alternatives(string condition) => Assert.Contains(
        "Serve HTTP on its own port", Assert.Single(Import($"use_backend web if {condition}\ndefault_backend plain", Server).Warnings));

    [Theory]
    [InlineData("HTTP", "req-http")]
    [InlineData("{ path_beg /disk }", "first.path-beg /disk")]
    [InlineData("{ req.payload(0,1) -m bin 03 }", "payload(0) 03")]
    [InlineData("{ payload(2,3) -m str SSH }", "payload(2) 535348")]
    public void Test_of_inspected_data_is_imported(string condition, string acl)
    {
        var import = Import($"{Inspect}use_backend plain if {condition}", Server);

        import.AssertValid();
        Assert.Contains($"\"{acl}\"", import.Text);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("content reject if { req.payload(0,9) -m sub SSH }")]
    [InlineData("content reject if { req.payload(0,3) -i -m str SSH }")]
    [InlineData("content reject if METH_CONNECT")]
    [InlineData("connection reject unless HTTP")]
    public void Guard_on_inspected_data_fails_closed_if_it_is_not_exact(string rule) =>
        Assert.Contains("is closed", Assert.Single(Import($"tcp-request {rule}\n{Inspect}default_backend plain", Server).Warnings));

    private static ImportRun Import(string routes, string web) =>
        ImportRun.Of(haproxy: $"frontend in\nbind *:80\n{routes}\nbackend plain\n{Server}backend web\nmode http\n{web}\n");
}
