using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Tests.Rules;

public sealed class TextFormatTests(RuleDriver rules) : IClassFixture<RuleDriver>
{
    [Theory]
    [InlineData("%[src]:%[src_port] %[dst]:%[dst_port] %[ssl_fc]", "192.0.2.1:5000 192.0.2.2:80 0")]
    [InlineData("%[method] %[host] %[path] %[query] %[uri]", "GET A.test:80 /%61 ?Q=%62 /%61?Q=%62")]
    [InlineData("%[hdr(X-T)] / %[fhdr(X-T)] / %[hdr(User-Agent)]", "c / b, c / d, e")]
    [InlineData("%[cookie(K)] %[url_param(Q)] %[url_param(K)]%[cookie(Q)]", "v %62 ")]
    [InlineData("<%[ssl_fc_protocol]%[ssl_fc_cipher]>", "<>")]
    [InlineData(@"100%% \1", @"100% \1")]
    public void Placeholder_expands_to_the_raw_request_value_without_normalization(string template, string expected) => Assert.Equal(
        expected, rules.Expand(template, "/%61?Q=%62", "Host: A.test:80|X-T: a|X-T: b, c|User-Agent: d, e|Cookie: K=v"));

    [Theory]
    [InlineData("lower", "aB", "ab")]
    [InlineData("upper", "aB", "AB")]
    [InlineData("url_dec", "a+%62", "a+b")]
    [InlineData("url_dec(0)", "a+%62", "a+b")]
    [InlineData("url_dec(1)", "a+%62", "a b")]
    [InlineData("iif(y,n)", "1", "y")]
    [InlineData("iif(y,n)", "0", "n")]
    [InlineData("iif(y,n)", "", "n")]
    [InlineData("field(2,:)", "a::b", "")]
    [InlineData("field(3,:)", "a::bc:d", "bc")]
    [InlineData("field(3,:)", "a:b", "")]
    [InlineData("field(-2,:)", "a:bc:d", "bc")]
    [InlineData("field(-3,:)", "a:bc:d", "a")]
    [InlineData("field(2,,)", "a,b", "b")]
    [InlineData("word(2,:)", ":a::b", "b")]
    [InlineData("word(-1,:)", ":a:", "a")]
    [InlineData("if_found,word(2,:),iif(y,n)", "a:", "n")]
    [InlineData("word(2,:),if_found,iif(y,n)", "a:", "")]
    [InlineData("word(2,:),if_found,iif(y,n)", "a:b", "y")]
    [InlineData("regsub(a,x)", "baca", "bxca")]
    [InlineData("regsub(a,x,g)", "bacad", "bxcxd")]
    [InlineData(@"regsub((a)(b),\2\1\x\)", "cabd", @"cba\x\d")]
    [InlineData(@"regsub(^www\.,,i)", "WwW.Example", "Example")]
    [InlineData("regsub([a-b],x,gi)", "AcBa", "xcxx")]
    [InlineData("regsub(^,x,g)", "ab", "xab")]
    [InlineData("field(1,:),upper", "a:b", "A")]
    public void Converter_changes_only_its_own_placeholder(string converter, string value, string expected) =>
        Assert.Equal($"a:B{expected}>", rules.Expand($"a:B%[fhdr(X-T),{converter}]>", "/", $"Host: h|X-T: {value}"));

    [Theory]
    [InlineData("%")]
    [InlineData("%path]")]
    [InlineData("%[path")]
    [InlineData("%[unknown]")]
    [InlineData("%[hdr]")]
    [InlineData("%[uuid(7)]")]
    [InlineData("%[path(x)]")]
    [InlineData("%[path,lower(x)]")]
    [InlineData("%[path,field(0,:)]")]
    [InlineData("%[path,field(0,,)]")]
    [InlineData("%[path,field(1,)]")]
    [InlineData("%[path,regsub(a,b,x)]")]
    [InlineData("%[path,url_dec(2)]")]
    public void Invalid_placeholder_is_rejected(string template) => Assert.Null(TextFormat.TryParse(template));
}
