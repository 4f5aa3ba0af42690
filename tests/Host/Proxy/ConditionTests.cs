using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class ConditionTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData("if { host a.example }", "Host: A.Example.:8080", "Host: aa.example")]
    [InlineData("if { host b.test *.a.example }", "Host: x.y.a.example:80", "Host: a.example")]
    [InlineData("unless { host a.example } || { host b.example }", "Host: c.example", "Host: b.example")]
    [InlineData("if { hdr_beg(X-A) -i a } !{ hdr(X-A) -m end z }", "X-A: Ab", "X-A: az")]
    [InlineData("if ({ fhdr(X-A) if '}' } or { method PUT }) and { path / }", "X-A: }", "X-A: b")]
    [InlineData("if { cookie(Beta) yes }", "Cookie: a=1; Beta=no; Beta=yes", "Cookie: beta=yes; xBeta=yes")]
    [InlineData("if { req.cook(b) -m found }", "Cookie: b=", "Cookie: a=b")]
    [InlineData("if { hdr_cnt(X-A) gt 1 }", "X-A: 1, 2", "X-A: 1")]
    [InlineData("if { fhdr_cnt(X-A) eq 1 }", "X-A: 1, 2", "")]
    [InlineData("if { hdr(X-A),lower a }", "X-A: A, b", "X-A: b")]
    [InlineData("if { hdr(X-A),if_found,field(2,-),iif(y,n) n }", "X-A: a-", "X-A: a")]
    public async Task Header_condition_gives_the_expected_result_over_http1_and_http2(string condition, string matching, string other)
    {
        Configure(Rules($"deny {condition}"));
        Assert.Equal((403, 200), (await StatusAsync("/", matching), await StatusAsync("/", other)));
        UsesHttp2 = true;
        Assert.Equal((403, 200), (await StatusAsync("/", matching), await StatusAsync("/", other)));
    }

    [Theory]
    [InlineData("query(q) 'a é'", "/?q=1&%71=a+%C3%A9", "/?qq=a+%C3%A9")]
    [InlineData("url_param(debug)", "/?a&&debug", "/?a=debug")]
    [InlineData("query-beg a=1", "/?%61=12", "/")]
    [InlineData("path,url_dec -m sub ' '", "/a%20b", "/a+b%2520")]
    [InlineData("path-sub %2e", "/a%2Eb", "/a.b")]
    [InlineData("path-sub %2E%2e", "/a/%2e%2E/b", "/a/../b")]
    [InlineData("path-reg %2f", "/a%2Fb", "/a/b")]
    [InlineData("url-end %2F", "/a%2f", "/a/")]
    public async Task Url_condition_matches_only_the_expected_URL(string condition, string matching, string other)
    {
        Configure(Rules($"deny if {{ {condition} }}"));
        Assert.Equal((403, 200), (await StatusAsync(matching), await StatusAsync(other)));
    }

    [Fact]
    public async Task Url_decoded_value_cannot_inject_a_header_with_CRLF()
    {
        Configure(Rules("set-header X-Q %[url_param(q),url_dec(1)]"));
        await GetAsync("/?q=a+%41%0d%0aX-B:1");
        Assert.Equal("a A%0d%0aX-B:1", Assert.Single(App.Requests).Headers["X-Q"]);
    }

    [Theory]
    [InlineData("percent")]
    [InlineData("percent(cookie(id))")]
    public async Task Percent_condition_splits_requests_by_the_configured_ranges(string keyword)
    {
        Configure(
            Rules($"use_backend canary if {{ {keyword} 20 }}", $"return 202 if {{ {keyword} 20-100 }}"),
            $"ha.backends.canary.{Rules("return 201")}");
        var (first, second) = (await SendManyAsync(), await SendManyAsync());

        Assert.DoesNotContain(200, first);
        // More than seven standard deviations to either side of 100.
        Assert.InRange(first.Count(status => status == 201), 35, 170);
        Assert.Equal(keyword != "percent", first.SequenceEqual(second));

        async Task<List<int>> SendManyAsync()
        {
            var statuses = new List<int>();
            for (var i = 0; i < 500; i++)
                statuses.Add(await StatusAsync("/", $"Cookie: id={i}"));
            return statuses;
        }
    }

    [Theory]
    [InlineData("a.example", "HTTP/1.1 302")]
    [InlineData("b.example", "HTTP/1.1 200")]
    public async Task Ssl_fc_sni_returns_the_TLS_server_name_regardless_of_the_host_header(string name, string status)
    {
        using var certificate = TestCa.SelfSigned("a.example", TimeSpan.FromDays(1));
        var file = Files.Write(
            "a.pem", $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        Configure(Rules("redirect location /%[ssl_fc_sni] if { ssl_fc_sni a.example }") + $"tls.certificates = \"{file}\"");
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await using var tls = new SslStream(client.GetStream(), false, (_, presented, _, _) => certificate.Equals(presented));
        await tls.AuthenticateAsClientAsync(name);
        await tls.WriteAsync("GET / HTTP/1.1\r\nHost: c\r\nConnection: close\r\n\r\n"u8.ToArray());

        var response = await new StreamReader(tls).ReadToEndAsync().WaitAsync(Patience);
        Assert.StartsWith(status, response);
        Assert.Equal(name == "a.example", response.Contains("Location: /a.example\r\n"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Return_action_sends_a_file_larger_than_the_buffer_size(bool http2)
    {
        UsesHttp2 = http2;
        var page = string.Join(' ', Enumerable.Range(0, 150_000));
        Configure(Rules($"return 503 text/html file {Files.Write("page", page)} hdr Retry-After 60 unless {{ path /app }}"));

        Assert.Equal(page.Length, (await SendAsync("HEAD", "/", null)).Content.Headers.ContentLength);
        Assert.Equal(page, await (await GetAsync("/")).Content.ReadAsStringAsync());
        Assert.Equal("app", await (await GetAsync("/app")).Content.ReadAsStringAsync());
        var raw = await SendRawAsync("GET / HTTP/1.0\r\n\r\n");
        Assert.Contains("Retry-After: 60\r\nDate: ", raw);
        Assert.EndsWith($" GMT\r\nConnection: close\r\n\r\n{page}", raw);
    }
}
