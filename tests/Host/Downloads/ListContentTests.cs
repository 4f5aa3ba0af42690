using System.Text;
using HaActors.Host.Downloads;
using HaActors.Host.Tests.Manual;
using HaActors.Net.Downloads;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Downloads;

public sealed class ListContentTests
{
    private const string Amazon = """
        { "syncToken": "1", "createDate": "2027-01-01-00-00-00",
          "prefixes": [
            { "ip_prefix": "192.0.2.0/25", "region": "GLOBAL", "service": "CLOUDFRONT", "network_border_group": "GLOBAL" },
            { "ip_prefix": "192.0.2.128/25", "region": "GLOBAL", "service": "CLOUDFRONT_ORIGIN_FACING", "network_border_group": "GLOBAL" },
            { "ip_prefix": "198.51.100.0/24", "region": "eu-west-1", "service": "EC2", "network_border_group": "eu-west-1" } ],
          "ipv6_prefixes": [
            { "ipv6_prefix": "2001:db8::/48", "region": "GLOBAL", "service": "CLOUDFRONT_ORIGIN_FACING", "network_border_group": "GLOBAL" },
            { "ipv6_prefix": "2001:db8:1::/48", "region": "GLOBAL", "service": "AMAZON", "network_border_group": "GLOBAL" } ] }
        """;

    private const string Metadata =
        """{"type":"metadata","timestamp":1,"size":1,"records":1,"copyright":"(c)","terms":"https://a.test/"}""";

    [Theory]
    [InlineData("https://www.cloudflare.com/ips-v4", "192.0.2.0/24\n198.51.100.0/24", "192.0.2.0/24 198.51.100.0/24")]
    [InlineData("https://www.cloudflare.com/ips-v6", "2001:db8::/32", "2001:db8::/32")]
    [InlineData("cloudfront", Amazon, "192.0.2.128/25 2001:db8::/48")]
    [InlineData("fastly", """{"addresses":["192.0.2.0/24"],"ipv6_addresses":["2001:db8::/32"]}""", "192.0.2.0/24 2001:db8::/32")]
    [InlineData("drop", """{"cidr":"192.0.2.0/24","sblid":"SBL1","rir":"arin"}""" + $"\n{Metadata}\n", "192.0.2.0/24")]
    [InlineData("drop6", """{"cidr":"2001:db8::/32","sblid":"SBL2","rir":"ripencc"}""" + $"\n{Metadata}\n", "2001:db8::/32")]
    public void Lines_of_the_manual_read_the_formats_of_their_publishers(string name, string body, string networks)
    {
        var text = ManualPages.Blocks("docs/web/downloaded-lists.md", "hocon").First();
        var list = TestConfig.ReadValid(TestConfig.Node + text).Services.Downloads.Single(each => each.Name == name);

        var lines = ListContent.Extract(list, new Download(Bytes(body), new Validators(), IsDelimited: true));

        Assert.Null(ListContent.FindFault(list, lines));
        Assert.Equal(networks, string.Join(' ', NetworkLines.ToNetworks(lines)));
    }

    [Theory]
    [InlineData(" \n", "empty")]
    [InlineData("<!DOCTYPE html>\n<p>Log in\n", "web page")]
    [InlineData("{ \"a\": 1 }\n", "needs the key select")]
    [InlineData("192.0.2.1\n192.0.2.1", "may be truncated")]
    public void Body_that_is_not_a_whole_list_is_refused(string body, string reason)
    {
        var download = new Download(Bytes(body), new Validators(), IsDelimited: false);

        Assert.Contains(reason, Assert.Throws<FormatException>(() => ListContent.Extract(ListOf("{ path -f @ }"), download)).Message);
    }

    [Theory]
    [InlineData("{ src -f @ }", "# nothing\n; at all\n", "no entries")]
    [InlineData("{ src -f @ }", "192.0.2.1\n192.0.2\n", "line 2 is not an address")]
    [InlineData("{ path -f @ }", "/a\0\n", "not UTF-8 text")]
    [InlineData("{ path_reg -f @ }", "a\n(b\n", "line 2")]
    [InlineData("{ dst_port -f @ }", "80\nhttp\n", "line 2")]
    [InlineData("{ path,map(@) -m found }", "/a,/b\n", "comma")]
    [InlineData("{ path,map_reg(@) -m found }", "a x\n(b y\n", "line 2")]
    [InlineData("{ src,map_ip(@) -m found }", "192.0.2.1 x\nb y\n", "line 2")]
    public void Entries_must_suit_their_use(string condition, string lines, string reason) =>
        Assert.Contains(reason, ListContent.FindFault(ListOf(condition), Bytes(lines)));

    [Theory]
    [InlineData(10, 5, "", true)]
    [InlineData(10, 6, "", false)]
    [InlineData(9, 1, "", false)]
    [InlineData(1, 100, "", false)]
    [InlineData(20, 160, "", false)]
    [InlineData(20, 161, "", true)]
    [InlineData(20, 20, "2001:db8::/64", false)]
    [InlineData(20, 20, "2001:db8::/32", true)]
    [InlineData(20, 20, "::ffff:0.0.0.0/96", true)]
    public void Large_loss_or_growth_is_suspicious(int before, int after, string added, bool isSuspicious)
    {
        var change = ListContent.FindSuspiciousChange(ListOf("{ src -f @ }"), Bytes(Addresses(before)), Bytes(Addresses(after) + added));

        Assert.Equal(isSuspicious, change is not null);
    }

    [Fact]
    public void Growth_of_a_map_of_addresses_is_suspicious()
    {
        var (list, before) = (ListOf("!{ src,map_ip(@) staff }"), Bytes("# offices\n192.0.2.0/24 staff\n"));

        Assert.Null(ListContent.FindSuspiciousChange(list, before, Bytes("192.0.2.0/23\tstaff\n")));
        Assert.Contains("IPv4 addresses", ListContent.FindSuspiciousChange(list, before, Bytes("0.0.0.0/0 staff\n")));
    }

    private static string Addresses(int count) => string.Concat(Enumerable.Range(0, count).Select(i => $"192.0.2.{i}\n"));

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static ListDownload ListOf(string condition) => TestConfig.ReadValid(TestConfig.Node + $$"""
        ha.frontends.www { bind = "*:81", mode = http, rules = ["deny if {{condition.Replace("@", "https://a.test/x")}}"] }
        """).Services.Downloads.Single();
}
