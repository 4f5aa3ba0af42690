using HaActors.Import.Tests.Review;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>Tests what the type, length and period of a stick table mean for its keys and counters.</summary>
public sealed class HaproxyTableTests
{
    private const string Web = "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n";
    private const string Deny = "\nhttp-request deny deny_status 429 if { sc_http_req_rate(0) gt 1 }";

    [Theory]
    [InlineData("ip", "req.hdr(K)", "192.0.2.7:1|192.0.2.7:2|192.0.2.8:1|x|x|::1|::1", "200 429 200 200 200 200 200")]
    [InlineData("ip", "req.fhdr(K)", "192.0.2.7, 10.0.0.1|192.0.2.07,10.0.0.2|192.0.2.7.1|192.0.2.7.1", "200 429 200 200")]
    [InlineData("ipv6", "req.hdr(K)", "2001:db8::7|2001:DB8:0::7|192.0.2.7|192.0.2.7", "200 429 200 200")]
    [InlineData("ipv6", "req.hdr_ip(K)", "2001:db8::7|[2001:db8::7]|192.0.2.7|::ffff:192.0.2.7|192.0.2.7x", "200 429 200 429 200")]
    [InlineData("ip", "req.hdr_ip(K)", "192.0.2.7:1|192.0.2.7|2001:db8::7|2001:db8::7", "200 429 200 200")]
    [InlineData("string", "req.hdr(K)", "192.0.2.7:1|192.0.2.7:2|x|x", "200 200 200 429")]
    [InlineData("ip", "req.hdr(K)\nhttp-request track-sc0 src", "192.0.2.7|x|192.0.2.8|y|192.0.2.7:1", "200 200 200 429 429")]
    public void Key_is_converted_to_the_type_of_its_table(string type, string key, string values, string statuses)
    {
        var file = $"{Web}stick-table type {type} len 64 size 1k store http_req_rate(24h)\nhttp-request track-sc0 {key}{Deny}";
        using var proxy = new ImportedProxy(ImportRun.Of(haproxy: file).AssertValid());

        var seen = values.Split('|').Select(value => proxy.SendRequest("/", "HTTP/1.1 204 No Content\r\n\r\n", out _, $"K: {value}\r\n"));

        Assert.Equal(statuses, string.Join(' ', seen.Select(response => response.Contains(" 429 ") ? 429 : 200)));
        Assert.Empty(Review(file));
    }

    [Theory]
    [InlineData("ip", "hdr(X-Forwarded-For)", StickKey.Text, "raw %[hdr(X-Forwarded-For),ipv4]")]
    [InlineData("ipv6", "req.fhdr(K)", StickKey.Text, "raw %[fhdr(K),ipv6]")]
    [InlineData("binary", "hdr(K)", StickKey.Header, "K")]
    [InlineData("string len 64", "src", StickKey.Source, "")]
    public void Stick_key_is_converted_to_the_type_of_its_table(string type, string key, StickKey kind, string name)
    {
        var import = ImportRun.Of(haproxy: $"{Web}stick-table type {type} size 1k\nstick on {key}");
        var stick = import.AssertValid().Backends.Single().Balancing.Stick!;

        Assert.Equal((kind, name), (stick.On, stick.Name));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("integer size 1k\nstick on hdr(K)", "this key has no equivalent")]
    [InlineData("ip size 1k\nstick store-response res.hdr(K)\nstick match req.hdr(K)", "this key has no equivalent")]
    [InlineData("string size 1k\nstick on req.fhdr(K,1)", "this key has no equivalent")]
    [InlineData("string\nhttp-request set-var(txn.k) req.fhdr(K,1)", "only the last value of a header")]
    [InlineData($"ip store http_req_rate(25h)\nhttp-request track-sc0 src{Deny}", "counts over 25h, and a node's periods are 1s-24h")]
    [InlineData($"ip expire 1m store http_req_rate(1d)\nhttp-request track-sc0 src{Deny}", "raise expire to the period")]
    [InlineData($"string store http_req_rate(1m)\nhttp-request track-sc0 http_auth_bearer{Deny}", "track-sc0 http_auth_bearer\"")]
    [InlineData($"ip store http_req_rate(1m)\nhttp-request track-sc0 hdr_ip(K,1){Deny}", "track-sc0 hdr_ip(K,1)\", whose key")]
    [InlineData($"ip store http_req_rate(1m)\nhttp-request track-sc0 path table b\nhttp-request track-sc0 src{Deny}", "its own counter")]
    public void Refusal_names_its_cause(string lines, string cause) =>
        Assert.Contains(Review($"{Web}stick-table type {lines}"), blocker => blocker.Contains(cause, StringComparison.Ordinal));

    [Theory]
    [InlineData("string len 8", $"http-request track-sc0 path{Deny}", true)]
    [InlineData("string", "stick on url_param(k)", true)]
    [InlineData("string len 7", "stick on src", true)]
    [InlineData("string len 8", "stick store-response res.cook(S)\nstick match req.cook(S)", true)]
    [InlineData("string len 8", "stick on req.cook(S)", false)]
    [InlineData("binary len 20", $"http-request track-sc0 base32+src{Deny}", false)]
    [InlineData("ip", $"http-request track-sc0 hdr(K){Deny}", false)]
    public void Key_that_len_would_truncate_gets_advice_but_stays_safe(string type, string lines, bool isAdvised)
    {
        var file = $"{Web}stick-table type {type} size 1k store http_req_rate(1m)\n{lines}";
        var text = ImportRun.Of(haproxy: file).ErrorText;

        Assert.Equal(isAdvised, text.Contains("haproxy.cfg:5: [needs action] stick-table … len", StringComparison.Ordinal));
        Assert.DoesNotContain("[changes behaviour]", text);
    }

    [Theory]
    [InlineData("gt 1048576", "1048577|5000000000|1, 2000000", "1048576|x|-2000000")]
    [InlineData("lt 1", "0|-5|x", "1|007")]
    [InlineData("5:7 9 20:", "5|7x|9|21", "4|8|19")]
    [InlineData("gt 5368709120", "5368709121|99999999999999999999999", "2147483648|5368709120")]
    public void Number_of_a_header_is_compared(string patterns, string refused, string admitted)
    {
        var import = ImportRun.Of(haproxy: $"{Web}http-request deny if {{ req.hdr_val(K) {patterns} }}");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.All(refused.Split('|'), value => Assert.Contains(" 403 ", Send($"K: {value}\r\n")));
        Assert.All(admitted.Split('|'), value => Assert.DoesNotContain(" 403 ", Send($"K: {value}\r\n")));
        Assert.DoesNotContain(" 403 ", Send(""));
        Assert.Empty(import.Warnings);

        string Send(string headers) => proxy.SendRequest("/", "HTTP/1.1 204 No Content\r\n\r\n", out _, headers);
    }

    private static string[] Review(string text)
    {
        using var files = new TempFiles();
        return ReviewedFile.Of(files.Write("haproxy.cfg", text)).Blockers;
    }
}
