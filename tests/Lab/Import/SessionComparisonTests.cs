using System.Text.RegularExpressions;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Import;

/// <summary>Compares with HAProxy what takes several requests to see.</summary>
public sealed class SessionComparisonTests
{
    private const string Section = """
        listen www
            mode http
            bind *:80
            server a 192.0.2.21:8080 cookie a
            server b 192.0.2.22:8080 cookie b

        """;

    [Fact]
    public async Task Prefixed_cookie_from_one_proxy_keeps_its_server_at_the_other()
    {
        await using var both = new SideBySide(Section + "cookie id prefix\n");
        string[] logins = [.. Send(both, "/session", "/session").SelectMany(each => new[] { each.Theirs, each.Ours })];

        Assert.Equal(2, CountServers(logins));
        foreach (var login in logins)
        {
            var request = $"/ Cookie: {HeaderOf(login, "set-cookie")}";
            foreach (var (theirs, ours) in Send(both, request, request))
            {
                Assert.Equal(theirs, ours);
                Assert.Equal((HeaderOf(login, "x-server"), "id=1"), (HeaderOf(ours, "x-server"), HeaderOf(ours, "cookie")));
            }
        }
    }

    [Fact]
    public async Task Parameter_keeps_the_same_requests_together_as_in_haproxy()
    {
        await using var both = new SideBySide(Section + "balance url_param doc\nhttp-request set-query doc=1 if { path /one }\n");

        for (var i = 0; i < 8; i++)
            AssertServers(1, $"/?doc={i}", $"/other?a=1&doc={i}&b=2", $"/?doc={i}&doc=9", $"/?xdoc=9&doc&doc={i} from 127.0.0.2");
        AssertServers(1, "/?doc=1", "/one", "/one", "/one?doc=2");
        AssertServers(1, "/?doc=", "/?doc=&a=1");
        AssertServers(2, [.. Enumerable.Range(0, 16).Select(i => $"/?doc=1;{i}")]);
        foreach (var without in new[] { "/", "/?doc", "/?DOC=1", "/?a=1;doc=1", "/;doc=1", "/?a=1?doc=1" })
            AssertServers(2, without, without);

        void AssertServers(int count, params string[] requests)
        {
            var responses = Send(both, requests);
            var counts = (CountServers(responses.Select(each => each.Theirs)), CountServers(responses.Select(each => each.Ours)));
            Assert.Equal((requests[0], (count, count)), (requests[0], counts));
        }
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task Resumed_session_has_the_subject_of_its_first_handshake(string version)
    {
        await using var both = new SideBySide(Section + """
            bind *:443 ssl crt /etc/haproxy/site.pem ca-file /etc/pki/ca.pem verify optional
            http-request deny unless { ssl_c_s_dn(CN) valid.test }
            http-request set-header X-Subject %[ssl_c_s_dn]

            """);
        var (theirs, ours) = both.PortsOf(443);

        foreach (var port in new[] { theirs, ours })
        {
            Assert.Contains("x-subject: /CN=valid.test", Resume(port, "-cert valid.test.pem -key valid.test.key"));
            Assert.Contains("HTTP/1.1 403", Resume(port, "-cert repeated.pem -key repeated.key"));
            Assert.Contains("HTTP/1.1 403", Resume(port, ""));
        }

        string Resume(int port, string certificate)
        {
            var client = @"printf 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n' | "
                + $"timeout 20 openssl s_client -connect 127.0.0.1:{port} {version} -ign_eof -ignore_unexpected_eof";
            var output = Shell.Run(
                "sh", "-c", $"cd {both.CertificateFolder} && {client} {certificate} -sess_out saved >first && {client} -sess_in saved");
            Assert.Contains("Reused, ", output);
            return output;
        }
    }

    private static (string Theirs, string Ours)[] Send(SideBySide both, params string[] requests) =>
        Array.ConvertAll(requests, request => both.Send(CaseRequest.Parse($"# ask GET http://site.test{request}")));

    private static int CountServers(IEnumerable<string> responses) => responses.DistinctBy(each => HeaderOf(each, "x-server")).Count();

    private static string HeaderOf(string response, string name) =>
        Assert.Single(Regex.Matches(response, $"(?m)^{name}: (.*)")).Groups[1].Value;
}
