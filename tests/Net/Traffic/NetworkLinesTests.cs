using System.Net;
using System.Text;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Net.Tests.Traffic;

public sealed class NetworkLinesTests
{
    [Fact]
    public void Line_means_the_same_as_in_a_file()
    {
        var random = new Random(1);
        string[] numbers = ["0", "1", "07", "010", "32", "33", "255", "256", "4294967297", ""];
        string[] endings = ["", "", "/", "/255.255.0.0", ".1", " 1", .. numbers.Select(number => $"/{number}")];
        for (var i = 0; i < 20_000; i++)
        {
            var line = string.Join('.', random.GetItems(numbers, 4)) + random.GetItems(endings, 1)[0];
            if (Networks.ParseListEntry(line) is { } network)
                Assert.Equal([network], NetworkLines.ToNetworks(Bytes(line)));
            else
                Assert.Throws<FormatException>(() => NetworkLines.ToNetworks(Bytes(line)));
        }
    }

    [Fact]
    public void Comments_and_line_ends_are_skipped_and_an_error_has_its_line()
    {
        const string Text = "\uFEFF; list\r\n\r\n 192.0.2.0/24 ; owner\r\n2001:db8::/112 # owner\n";

        Assert.Equal(new AddressCounts(V4: 256, V6: 65536), NetworkLines.CountAddresses(Bytes(Text)));
        Assert.StartsWith("line 5 ", Assert.Throws<FormatException>(() => NetworkLines.CountAddresses(Bytes($"{Text}x"))).Message);
    }

    [Theory]
    [InlineData("0.0.0.0/0")]
    [InlineData("::/0")]
    [InlineData("9.0.0.0/8\n10.0.0.0/7 ; wide\n10.1.2.3\n192.0.2.0/24\n2001:db8::/32\nfc00::/6")]
    public void Subtraction_removes_exactly_the_given_networks(string text)
    {
        IPNetwork[] removed = [.. new[] { "10.0.0.0/8", "192.0.2.7/32", "192.0.2.8/32", "fc00::/7" }.Select(each => IPNetwork.Parse(each))];
        var listed = NetworkLines.ToNetworks(Bytes(text));
        string[] probes =
        [
            "9.255.255.255", "10.0.0.0", "10.1.2.3", "10.255.255.255", "11.0.0.0", "192.0.2.6", "192.0.2.7", "192.0.2.8", "192.0.2.9",
            "2001:db8::1", "fbff::1", "fc00::", "fdff::1", "fe00::",
        ];

        var rest = NetworkLines.Compile(NetworkLines.Subtract(Bytes(text), removed));

        Assert.All(probes.Select(probe => IPAddress.Parse(probe)), address => Assert.Equal(
            (text == "::/0" || listed.Any(each => each.Contains(address))) && !removed.Any(each => each.Contains(address)),
            rest.Contains(address.GetAddressBytes())));
    }

    [Fact]
    public void Equal_lists_are_compiled_once() =>
        Assert.Same(NetworkLines.Compile(Bytes("192.0.2.1")), NetworkLines.Compile(Bytes("192.0.2.1")));

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
