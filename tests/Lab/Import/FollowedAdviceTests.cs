namespace HaActors.Lab.Tests.Import;

/// <summary>
/// The promise of the advice: an operator who pastes the shown lines, edits a copy as told or accepts the shown loss gets a service that
/// works apart from that loss. HAProxy runs the original file.
/// </summary>
public sealed class FollowedAdviceTests
{
    private const string Abuser = "{ hdr_val(x-level),add(0) gt 5 }", Office = "{ src 127.0.0.2 }";

    // Each combination gets its own names and port in place of this number.
    private const string Number = "7777";

    private static readonly string[] Conditions =
    [
        $"if {Abuser}", $"if {Abuser} !{Office}", $"unless !{Abuser} || {Office}", $"if {Abuser} {{ path_beg /admin }}",
        $"if {Abuser} !{{ path /health }}", $"if {Abuser} {{ path_beg / }}", $"if {Abuser} METH_GET", $"if {Abuser} METH_POST",
        $"if {Abuser} !{{ ssl_fc }}", $"if {Abuser} {Office}", "if HTTP_1.0",
    ];

    [Theory]
    [InlineData("http-request deny IF", "")]
    [InlineData("", "http-request deny deny_status 429 IF")]
    [InlineData("http-request redirect location /login IF", "")]
    [InlineData($"use_backend other{Number} IF", "")]
    [InlineData($"http-request deny if HTTP_1.0\nuse_backend other{Number} IF", "")]
    public Task Ordinary_client_is_served_after_the_advice_for_a_guard(string frontend, string backend) =>
        CompareAsync([.. Conditions.Select(condition => Format("http", frontend, backend).Replace("IF", condition))]);

    [Fact]
    public Task Ordinary_client_is_served_after_the_advice_for_other_lines() => CompareAsync(
        Format("tcp", $"tcp-request connection reject if {{ src_port 1 }} !{Office}", ""),
        Format("tcp", "tcp-request inspect-delay 1s\ntcp-request content reject if { req.payload(0,0),mqtt_is_valid }", ""),
        Format("tcp", $"use_backend other{Number} if {{ path_beg /admin }}", ""),
        Format("tcp", "", "tcp-response content reject if { res.len gt 99999 }"),
        Format("http", "", "").Replace($"*:{Number}", $"*:{Number} interface lo"),
        Format("http", "http-response deny if { status 500 }", "option checkcache"),
        Format("http", "http-response redirect location /missing if { status 404 }", ""),
        Format("http", "http-request del-header ^x-secret -m reg", ""),
        Format("http", "option originalto\nrate-limit sessions 1000", ""),
        Format("http", "", "stick-table type string size 1k\nstick on req.cook(id)\nstick store-response res.cook(other)"),
        Format("http", @"http-response replace-header Set-Cookie ^(?!.*Secure)(.*)$ '\1;Secure'", ""));

    [Fact]
    public Task Ordinary_client_is_served_after_the_advice_for_a_proxy() => CompareAsync(
        Format("http", $"http-request set-src hdr(x-forwarded-for,1) if {Office}\nhttp-request deny if {{ src 192.0.2.9 }}", ""));

    private static string Format(string mode, string frontend, string backend) => $$"""
        defaults
        mode {{mode}}
        timeout connect 5s
        timeout client 30s
        timeout server 30s
        frontend www{{Number}}
        bind *:{{Number}}
        tcp-request connection reject if { src 127.0.0.3 }
        {{frontend}}
        default_backend app{{Number}}
        backend app{{Number}}
        {{backend}}
        server a 192.0.2.21:8080
        backend other{{Number}}
        server b 192.0.2.22:8080

        """;

    private static async Task CompareAsync(params string[] files)
    {
        using var user = new AdvisedOperator();
        List<(string Port, string File, string Copy, string Pasted)> runs = [];
        foreach (var file in files)
        {
            var results = user.Migrate(file);
            Assert.True(results.Count > 0, $"no advice leads to a switch:\n{file}");
            foreach (var (copy, pasted) in results)
            {
                var port = $"{8000 + runs.Count}";
                runs.Add((port, file.Replace(Number, port), copy.Replace(Number, port), pasted.Replace(Number, port)));
            }
        }

        await using var both = new SideBySide(
            string.Concat(runs.Select(run => run.File)),
            string.Concat(runs.Select(run => run.Copy)),
            string.Concat(runs.Select(run => run.Pasted)));
        Assert.All(runs, run =>
        {
            var (theirs, ours) = Send("/");
            Assert.All([theirs, ours], response => Assert.Matches("(?s)^200.*x-server: 192.0.2.21", response));
            Assert.Equal(("no answer", "no answer"), Send("/ from 127.0.0.3"));

            // An acceptance alone never admits a client that HAProxy kept from the servers.
            (theirs, ours) = Send("/admin X-Level: 9");
            if (run.Copy == run.File && run.Pasted.Length == 0 && !theirs.Contains("192.0.2.21", StringComparison.Ordinal))
                Assert.DoesNotContain("192.0.2.21", ours);

            (string, string) Send(string request) => both.Send(CaseRequest.Parse($"# ask GET http://site.test:{run.Port}{request}"));
        });
    }
}
