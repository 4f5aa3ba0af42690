namespace HaActors.Lab.Tests.Import;

/// <summary>Compares HAProxy's <c>set-src</c> with the group of trusted proxies that the import writes for it.</summary>
public sealed class SetSourceTests
{
    private const string Configuration = """
        defaults
        mode http
        timeout connect 5s
        timeout client 30s
        timeout server 30s
        frontend www
        bind *:80
        acl cdn src 127.0.0.2
        http-request set-src hdr(CF-Connecting-IP) if cdn
        http-request deny if { src 198.51.100.7 }
        http-request return status 200 content-type text/plain lf-string "client=%[src]"

        """;

    [Fact]
    public async Task Only_the_listed_proxy_names_the_client()
    {
        await using var both = new SideBySide(Configuration, Configuration, "");
        (string Request, string Expected)[] steps =
        [
            ("CF-Connecting-IP: 198.51.100.7 from 127.0.0.3", @"(?s)^200.*client=127\.0\.0\.3"),
            ("CF-Connecting-IP: 198.51.100.7 from 127.0.0.2", "^403"),
            ("CF-Connecting-IP: 2001:db8::1 from 127.0.0.2", "(?s)^200.*client=2001:db8::1"),
            ("CF-Connecting-IP: 198.51.100.7 | CF-Connecting-IP: 198.51.100.8 from 127.0.0.2", @"(?s)^200.*client=198\.51\.100\.8"),
        ];

        foreach (var (request, expected) in steps)
        {
            var (theirs, ours) = both.Send(CaseRequest.Parse($"# ask GET http://www.example.com/ {request}"));
            Assert.All([theirs, ours], response => Assert.Matches(expected, response));
        }
    }
}
