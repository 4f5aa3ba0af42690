namespace HaActors.Host.Tests.Proxy;

/// <summary>The choice of a backend exempts a request from the guards of the others only if every reading of its path agrees.</summary>
public sealed class BackendChoiceTests : ConfiguredProxyTest
{
    private const string IfPublic = "if { path-beg /public/ }", UnlessPublic = "unless { path-beg /public/ }";

    [Theory]
    [InlineData(403, "closed", $"use-backend app {IfPublic}")]
    [InlineData(403, "app", $"use-backend closed {UnlessPublic}")]
    [InlineData(403, "app", $"use-backend app {IfPublic}", "use-backend closed")]
    [InlineData(403, "closed", $"set-var txn.open 1 {IfPublic}", "use-backend app if { var(txn.open) 1 }")]
    [InlineData(503, "", $"use-backend app {IfPublic}")]
    public async Task Path_that_is_public_only_when_normalized_is_refused(int status, string defaultBackend, params string[] rules)
    {
        Configure($"rules-see-changes = on, {Rules(rules)}", Backend("closed", "deny"), defaultBackend);

        Assert.Equal((200, 200), (await StatusAsync("/public/a"), await StatusAsync("/public//a%2Fb?%2e")));
        foreach (var target in new[] { "/admin", "//public/admin", "/public%2Fa" })
            Assert.Equal((target, status), (target, await StatusAsync(target)));
    }

    [Theory]
    [InlineData("//api/a", 200)]
    [InlineData("/%61pi/a", 200)]
    [InlineData("//api/b", 403)]
    [InlineData("/api/b", 200)]
    public async Task Other_spelling_keeps_its_backend_if_both_admit_it(string target, int status)
    {
        Configure(Rules("use-backend app if { path-beg /api/ }"), Backend("other", "deny if { path-end /b }"), fallback: "other");

        Assert.Equal(status, await StatusAsync(target));
        Assert.DoesNotContain(App.Requests, request => request.Headers.ContainsKey("X-Other"));
    }

    private string Backend(string name, string rule) =>
        $"ha.backends.{name} {{ servers.s1.address = \"{App.Endpoint}\", {Rules("set-header X-Other 1", rule)} }}";
}
