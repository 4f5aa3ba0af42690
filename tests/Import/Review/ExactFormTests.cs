using HaActors.Import.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Review;

/// <summary>Settings that are imported in some forms must block the switch in all others.</summary>
public sealed class ExactFormTests
{
    private const string Web = "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80 cookie a\n";
    private const string Second = "\nserver b 10.0.10.5:80 cookie b";
    private const string Tls = "\nbind *:443 ssl crt CERTIFICATE ca-file AUTHORITY verify optional";

    [Theory]
    [InlineData("balance url_param id" + Second)]
    [InlineData("balance url_param id check_post 64")]
    [InlineData("cookie S prefix nocache domain a.test")]
    [InlineData("cookie S insert indirect preserve")]
    [InlineData("http-request deny unless { ssl_c_s_dn(OU,-1) a }" + Tls)]
    [InlineData("tcp-request content reject unless { ssl_c_s_dn(CN) a }" + Tls)]
    [InlineData("http-request set-query id=%[path]&%[query]\nhttp-request deny if { url_param(a) 1 }")]
    public void Form_with_an_equivalent_does_not_block(string lines) => Assert.Equal("", FindBlockers(lines));

    [Theory]
    [InlineData("balance url_param id check_post" + Second, "only in its body")]
    [InlineData("balance url_param id\noption http-buffer-request" + Second, "only in its body")]
    [InlineData("balance url_param id\nmode tcp" + Second, "not supported")]
    [InlineData("balance url_param a(b" + Second, "url_param")]
    [InlineData("balance hash url_param(id)" + Second, "not supported")]
    [InlineData("cookie S prefix indirect", "always forwarded")]
    [InlineData("cookie S prefix dynamic", "lose their server")]
    [InlineData("cookie S prefix\nserver b 10.0.10.5:80", "\"cookie b\"")]
    [InlineData("cookie S prefix\nserver b 10.0.10.5:80 cookie a", "unique")]
    [InlineData("cookie S indirect preserve", "separate cookie")]
    [InlineData("http-request deny unless { ssl_c_s_dn(,0,rfc2253) CN=a }" + Tls, "rfc2253")]
    [InlineData("http-request set-header A %[ssl_c_s_dn(,0,rfc2253)]" + Tls, "deleted")]
    [InlineData("tcp-request session reject unless { ssl_c_s_dn(CN) a }" + Tls, "not for connections")]
    [InlineData("mode tcp\ntcp-request content reject unless { ssl_c_s_dn(CN) a }" + Tls, "ssl_c_s_dn")]
    [InlineData("http-request set-query %[hdr(x-query)]", "another URL")]
    [InlineData("http-request set-query a=%[path,regsub(/,&b=)]", "another URL")]
    [InlineData("http-request set-query %[query,url_dec]", "another URL")]
    [InlineData("http-request set-query price=$1", "another URL")]
    [InlineData("http-request set-uri /a?next=%[url]", "another URL")]
    [InlineData("http-request set-path %[path,regsub(^/a/,/s?q=)]", "another URL")]
    public void Other_form_blocks(string lines, string text)
    {
        var blockers = FindBlockers(lines);
        Assert.True(blockers.Contains(text, StringComparison.Ordinal), blockers);
        Assert.DoesNotContain("SERVERID", blockers);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(Second, true)]
    public void Import_warns_if_a_value_of_the_parameter_can_change_its_server(string more, bool warns) =>
        Assert.Equal(warns, ImportRun.Of(haproxy: $"{Web}balance url_param id{more}").ErrorText.Contains("may change its server"));

    private static string FindBlockers(string lines)
    {
        using var files = new TempFiles();
        using var ca = new TestCa();
        var issued = ca.Issue("a.test");
        var certificate = files.Write("a.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        var file = files.Write("haproxy.cfg", Web + lines.Replace("CERTIFICATE", certificate).Replace("AUTHORITY", ca.CaFile));
        var translation = Translation.TryCreate(new(null, [file], null), ImportRun.EthernetOf("10.0.10.1/16"), TextWriter.Null)!;
        return string.Join('\n', new SwitchReview(translation, DateTime.UtcNow.AddHours(1)).Blockers.SelectMany(each => each.Format()));
    }
}
