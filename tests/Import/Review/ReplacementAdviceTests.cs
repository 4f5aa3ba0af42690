using System.Net;
using HaActors.Config.Values;
using HaActors.Import.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Review;

public sealed class ReplacementAdviceTests
{
    private const string Web = "listen web\nmode http\nserver a 10.0.10.4:80\n";

    private static readonly Interfaces Machine = new(Interfaces.None.ByName.Add(
        "vpn0", [new(IPAddress.Parse("10.7.0.11"), 24), new(IPAddress.Parse("fd07::11"), 64), new(IPAddress.Parse("fe80::1"), 64)]));

    [Theory]
    [InlineData("*:81 interface vpn0 accept-proxy", "10.7.0.11:81 accept-proxy")]
    [InlineData(":::81 interface vpn0", "10.7.0.11:81,[fd07::11]:81")]
    [InlineData("[::]:81-82 v6only interface vpn0", "[fd07::11]:81-82 v6only")]
    [InlineData(":81 interface other0", "ADDRESS:81")]
    [InlineData(":81 interface vpn0\nstats enable\nstats uri /stats", "10.7.0.11:81")]
    public void Bind_to_an_interface_is_replaced_by_its_addresses_and_never_opened(string bind, string replacement)
    {
        var advice = Assert.Single(Review($"{Web}bind {bind}"));

        Assert.Contains($"import that:\n    bind {replacement}\n  These addresses differ per node", advice);
        Assert.DoesNotMatch("Remove this restriction|serve all clients", advice);
    }

    [Theory]
    [InlineData("", "tls.acme {")]
    [InlineData("crt /b.pem", "tls.acme-certificates.example-com {")]
    public void Renewed_certificate_gets_the_keys_of_the_node(string others, string key)
    {
        var advice = Assert.Single(Review($$"""
            acme ca
            directory https://ca.example/dir
            contact ops@example.com
            map virt@acme
            crt-store
            load crt /a.pem acme ca domains example.com,www.example.com
            {{Web}}bind *:443 ssl crt /a.pem {{others}}
            http-request return status 200 content-type text/plain lf-string %[path,field(-1,/),map(virt@acme)] if { path_beg /.well }
            """));

        Assert.Contains(
            $"ha.frontends.web.{key} names = [\"example.com\", \"www.example.com\"], directory = \"https://ca.example/dir\", "
                + "email = \"ops@example.com\" }",
            advice);
    }

    [Theory]
    [InlineData("bind *:443 ssl\nbind *:8443 ssl\nssl-f-use crt /a.pem acme ca domains example.com")]
    [InlineData("bind *:443 ssl crt-list LIST")]
    public void Certificate_that_is_renewed_outside_a_store_gets_them_too(string lines)
    {
        using var files = new TempFiles();
        var list = files.Write("list", "/a.pem [acme ca domains example.com]");

        var advice = Assert.Single(Review($"acme ca\ncontact ops@example.com\n{Web}{lines.Replace("LIST", list)}"));

        Assert.Contains("ha.frontends.web.tls.acme { names = [\"example.com\"], email = \"ops@example.com\" }", advice);
    }

    [Theory]
    [InlineData("HAPROXY_HTTP_LOG_FMT")]
    [InlineData("HAPROXY_HTTPS_LOG_FMT")]
    [InlineData("HAPROXY_TCP_LOG_FMT")]
    public void Log_format_that_haproxy_predefines_needs_no_environment(string variable) =>
        Assert.Empty(Review($"{Web}bind *:80\nlog-format \"${{{variable}}} %ID\""));

    [Theory]
    [InlineData("HAPROXY_HTTP_CLF_LOG_FMT", "For HTTP, set log-format = combined")]
    [InlineData("HAPROXY_TCP_CLF_LOG_FMT", "TCP connections are logged as with option tcplog")]
    public void Predefined_common_log_format_is_refused_with_its_replacement(string variable, string replacement)
    {
        var advice = Assert.Single(Review($"{Web}bind *:80\nlog-format \"${{{variable}}} %ID\""));

        Assert.Contains(replacement, advice);
        Assert.DoesNotContain("no equivalent", advice);
        Assert.DoesNotContain("/etc/default", advice);
    }

    [Fact]
    public void Virtual_list_is_not_called_a_file_to_copy()
    {
        var advice = Assert.Single(Review($"{Web}bind *:80\nacl banned src -f virt@bans\nhttp-request deny if banned"));

        Assert.Contains("Create an empty file", advice);
        Assert.DoesNotContain("Copy that file", advice);
    }

    [Fact]
    public void Default_certificate_and_pooled_checks_do_not_prevent_the_switch() =>
        Assert.Empty(Review($"{Web}bind *:443 ssl default-crt /a.pem crt /b.pem\nserver b 10.0.10.5:80 check check-reuse-pool"));

    private static string[] Review(string text)
    {
        using var files = new TempFiles();
        var translation = Translation.TryCreate(new(null, [files.Write("haproxy.cfg", text)], null), Machine, TextWriter.Null)!;
        return [.. new SwitchReview(translation, DateTime.UtcNow).Blockers.Select(blocker => string.Join('\n', blocker.Format()))];
    }
}
