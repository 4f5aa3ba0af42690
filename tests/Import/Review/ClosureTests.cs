using HaActors.Config.Values;
using HaActors.Import.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Review;

public sealed class ClosureTests
{
    private const string Deny = "http-request deny if { lua.bad }";
    private const string Api = "use_backend api if { hdr(host) api }\nbackend api\nmode http\nserver a 10.0.10.5:80";
    private const string Table = "stick-table type ip size 1k store http_err_rate(9s)\n", Tracked = $"{Table}http-request track-sc0 src";
    private const string DenyRate = "\nhttp-request deny if { sc_http_err_rate(0) gt 9 }";

    [Theory]
    [InlineData(Deny, "frontend web refuses every client.")]
    [InlineData($"{Deny} !{{ src 10.0.0.1 }} !{{ path /a }}", "every client, except those that match { src 10.0.0.1 } or { path /a }.")]
    [InlineData($"{Deny} !{{ hdr(x-token) hunter2 }}", "{ hdr(x-token) *** }")]
    [InlineData($"{Deny} !{{ path /a }} || !{{ src 10.0.0.0/8 }}", "except")]
    [InlineData($"{Deny} {{ path_beg / }}", "every client that matches { path-beg / }")]
    [InlineData($"use_backend b if {{ path /b }}\nbackend b\nmode http\n{Deny}", "backend b refuses every client.")]
    [InlineData("use_backend web if { lua.bad }", "every client without an earlier route")]
    [InlineData($"{Deny} {{ hdr(host) api }}\n{Api}", "{ hdr(host) api }, which closes backend api.")]
    [InlineData("default_backend missing", "every client without an earlier route")]
    [InlineData("frontend f\nmode http\nbind *:81\nuse_backend web if { queue gt 1 }", "frontend f has no route left")]
    [InlineData("http-response deny if { res.hdr(x-private) -m found }", "every client")]
    [InlineData($"{Tracked} if {{ path /a }}{DenyRate}", "every client")]
    [InlineData($"{Tracked}{DenyRate} || {{ path /a }}", "every client")]
    [InlineData($"{Tracked}\nhttp-request set-path /b{DenyRate} !{{ path /b }}", "except")]
    public void Closure_of_a_section_is_acceptable_only_for_a_join(string lines, string expected)
    {
        var blocker = FindBlocker(lines);

        var list = new BlockerList([blocker], [blocker.Id]);

        Assert.Contains(expected, string.Concat(list.FormatOpen()));
        Assert.DoesNotContain("--accept", string.Concat(list.FormatOpen()));
        Assert.Empty(new BlockerList([blocker], [blocker.Id]) { AcceptsClosures = true }.Open);
    }

    [Theory]
    [InlineData($"{Deny} {{ path_beg /admin }} !{{ src 10.0.0.1 }}", "matches { path-beg /admin } and not { src 10.0.0.1 }.")]
    [InlineData($"{Deny} {{ hdr(host) api }} {{ path /a }}\n{Api}", "and { path /a }.")]
    [InlineData($"{Deny} !METH_GET", "except those that match { method GET HEAD }")]
    [InlineData($"{Deny} {{ path /a }} || !{{ src 10.0.0.0/8 }}", "refuses")]
    [InlineData("http-request deny unless { hdr(x-forwarded-for,-1) 10.0.0.1 }", "refuses")]
    [InlineData("http-request lua.login if { path /a }", "matches { path /a }")]
    [InlineData("http-response return status 404 errorfiles site if { status 404 }", "the server's own error response")]
    [InlineData("stats uri /stats\nstats http-request deny if { lua.bad }", "stats web refuses")]
    [InlineData($"disabled\n{Deny}", "closed")]
    [InlineData($"backend unused\nmode http\nserver a 10.0.10.4:80\n{Deny}", "closed")]
    public void Narrower_closure_is_acceptable(string lines, string expected)
    {
        var blocker = FindBlocker(lines);

        var list = new BlockerList([blocker], [blocker.Id]);

        Assert.Empty(list.Open);
        Assert.Contains(expected, Assert.Single(list.FormatAccepted()));
    }

    private static Blocker FindBlocker(string lines)
    {
        using var files = new TempFiles();
        var file = files.Write("haproxy.cfg", $"listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n{lines}");
        var translation = Translation.TryCreate(new(null, [file], null), Interfaces.None, TextWriter.Null)!;
        return Assert.Single(new SwitchReview(translation, DateTime.UtcNow).Blockers);
    }
}
