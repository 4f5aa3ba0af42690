using System.Net;
using System.Text;
using HaActors.Net.Traffic;
using HaActors.Proxy.Top;

namespace HaActors.Proxy.Tests.Top;

public sealed class TopRecorderTests
{
    private static readonly TopCounts Fast = new(1, 0, 0, 0, 0);

    private readonly TopRecorder _recorder = new();

    [Fact]
    public void Flood_of_unique_paths_hides_no_busy_slow_or_failing_path()
    {
        Record("/busy", counts: Fast with { Requests = 10 });
        Record("/slow", counts: Fast with { TotalMs = 2000, MaxMs = 2000 });
        Record("/failing", counts: Fast with { Errors = 1 });
        for (var i = 0; i < 50_000; i++)
            Record(i % 50 == 0 ? "/busy" : $"/{i}");

        var paths = Take().Paths.ToDictionary(entry => entry.Subject, entry => entry.Counts);

        Assert.InRange(paths.Count, 3, TopTable.Capacity);
        Assert.Equal((1010, 2000, 1), (paths["/busy"].Requests, paths["/slow"].MaxMs, paths["/failing"].Errors));
    }

    [Fact]
    public void Busy_path_enters_a_full_table_and_is_not_overcounted()
    {
        for (var i = 0; i < 50_000; i++)
            Record(i >= 25_000 && i % 10 == 0 ? "/busy" : $"/{i}");

        Assert.InRange(Take().Paths.Single(entry => entry.Subject == "/busy").Counts.Requests, 2400, 2500);
    }

    [Fact]
    public void Client_that_varies_the_host_name_has_a_total()
    {
        for (var i = 0; i < 5000; i++)
            Record("/", host: $"{i}.test");

        Assert.InRange(Take().Clients.Single(entry => entry.Host == "").Counts.Requests, 4990, 5000);
    }

    [Theory]
    [InlineData("Shop.Test.:443", "/a;id=secret", "shop.test /a")]
    [InlineData("[::1]:80", "/a#secret", "[::1] /a")]
    [InlineData("[::1]", "/\u001b[2J\u202e", "[::1] /%1B[2J%E2%80%AE")]
    [InlineData("", "*", " *")]
    public void Host_is_normalized_and_the_path_is_printable(string host, string path, string expected)
    {
        Record(path, host);

        var entry = Assert.Single(Take().Paths);
        Assert.Equal(expected, $"{entry.Host} {entry.Subject}");
    }

    [Fact]
    public void Long_host_and_path_are_truncated()
    {
        Record(new string('/', 9000), new string('h', 9000));

        var entry = Assert.Single(Take().Paths);
        Assert.Equal((new string('h', 80), new string('/', 46) + "..."), (entry.Host, entry.Subject));
    }

    [Theory]
    [InlineData("192.0.2.7", "192.0.2.7")]
    [InlineData("2001:db8:1:2:3::4", "2001:db8:1:2::/64")]
    [InlineData("64:ff9b::c000:207", "64:ff9b::c000:207")]
    public void Client_is_an_address_or_an_IPv6_network(string address, string expected)
    {
        Record("/", host: "", client: address);

        Assert.Equal(expected, Assert.Single(Take().Clients).Subject);
    }

    [Fact]
    public void Each_request_is_taken_once_even_if_the_reader_is_late()
    {
        Record("/first");
        _recorder.Publish();
        Record("/second");

        Assert.Equal("/first", Assert.Single(Take().Paths).Subject);
        Assert.True(_recorder.HasRequests);
        Assert.Equal("/second", Assert.Single(Take().Paths).Subject);
        Assert.False(_recorder.HasRequests);
        Assert.Empty(Take().Paths);
    }

    private void Record(string path, string host = "shop.test", string client = "192.0.2.7", TopCounts? counts = null)
    {
        var key = new TopKey();
        key.SetPath(Encoding.UTF8.GetBytes(host), Encoding.UTF8.GetBytes(path));
        _recorder.Record(key, IPAddress.Parse(client).GetAddressBytes(), counts ?? Fast);
    }

    private TopSample Take()
    {
        _recorder.Publish();
        return _recorder.Take();
    }
}
