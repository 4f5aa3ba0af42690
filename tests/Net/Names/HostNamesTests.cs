using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Names;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Names;

public sealed class HostNamesTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(30);

    private readonly ManualClock _clock = new();
    private readonly BlockingCollection<string> _lookups = [];
    private readonly HostNames _names;
    private Func<string[]> _resolve = () => ["10.77.0.12"];

    public HostNamesTests() => _names = new HostNames(
        name =>
        {
            _lookups.Add(name);
            return [.. _resolve().Select(IPAddress.Parse)];
        },
        _clock);

    [Fact]
    public async Task Name_that_has_not_been_used_for_a_day_is_forgotten()
    {
        using var kept = _names.Watch(["watched"], Refresh, () => { });
        await _names.FindAsync("watched");
        await _names.FindAsync("former");
        _clock.Elapsed += TimeSpan.FromHours(25);
        await _names.FindAsync("recent");

        _names.Watch([], Refresh, () => { }).Dispose();

        Assert.Equal(["recent", "watched"], _names.Export().Select(each => each.Name).Order());
    }

    [Fact]
    public async Task Address_literal_is_not_looked_up()
    {
        Assert.Equal(IPAddress.IPv6Loopback, (await _names.FindAsync("::1")).Address);
        Assert.Equal(IPAddress.Loopback, _names.Find("127.0.0.1").Address);
        Assert.Empty(_lookups);
    }

    [Fact]
    public async Task Addresses_of_the_previous_program_stay_in_use_while_the_name_does_not_resolve()
    {
        var previous = new HostNames(_ => [IPAddress.Parse("10.0.0.11"), IPAddress.Parse("10.0.0.2")], _clock);
        await previous.FindAsync("app");
        _resolve = () => [];

        _names.Import(previous.Export());
        var changed = new TaskCompletionSource();
        using var watch = _names.Watch(["app"], Refresh, () => changed.TrySetResult());
        await _names.FindAsync("app");
        await changed.Task.WaitAsync(TestTimeout);

        Assert.Equal(new HostAddress(IPAddress.Parse("10.0.0.11"), "app does not resolve: it has no address"), _names.Find("app"));
        Assert.Equal(IPAddress.Parse("10.0.0.2"), _names.Find("app/1/2").Address);
    }

    [Fact]
    public async Task Servers_that_share_a_host_name_get_different_addresses()
    {
        _resolve = () => ["10.0.0.11", "10.0.0.2", "10.0.0.2"];

        var found = await Task.WhenAll(Enumerable.Range(1, 3).Select(place => _names.FindAsync($"app/{place}/3")));

        Assert.Equal(["10.0.0.2", "10.0.0.11", null], found.Select(host => host.Address?.ToString()));
        Assert.Equal("app has 2 addresses, and none is left for server 3", found[2].Failure);
        Assert.Single(_lookups);
    }

    [Theory]
    [InlineData("10.0.0.1", "::1", "10.0.0.1")]
    [InlineData("10.0.0.2", "10.0.0.1", "10.0.0.2")]
    [InlineData("fd00::1", "fd00::2", "fd00::1")]
    public async Task IPv4_address_is_preferred_and_otherwise_the_first_resolved_address_is_used(string one, string other, string chosen)
    {
        _resolve = () => [one, other];
        Assert.Equal(IPAddress.Parse(chosen), (await _names.FindAsync("web.example")).Address);
    }

    [Fact]
    public async Task Current_address_is_kept_while_DNS_still_returns_it()
    {
        await _names.FindAsync("web.example");

        _resolve = () => ["10.77.0.11", "10.77.0.12"];
        Assert.Equal("10.77.0.12", AfterRefresh());
        _resolve = () => ["10.77.0.11", "10.77.0.13"];
        Assert.Equal("10.77.0.11", AfterRefresh());
    }

    [Fact]
    public async Task Last_address_is_kept_when_the_name_server_fails()
    {
        await _names.FindAsync("web.example");

        _resolve = () => throw new SocketException((int)SocketError.TryAgain);

        Assert.Equal("10.77.0.12", AfterRefresh());
        Assert.StartsWith("web.example does not resolve: ", _names.Find("web.example").Failure);
    }

    [Fact]
    public async Task Name_without_an_address_is_looked_up_again_after_a_second()
    {
        _resolve = () => throw new SocketException((int)SocketError.HostNotFound);
        Assert.Null((await _names.FindAsync("web.example")).Address);
        _resolve = () => ["10.77.0.12"];

        Assert.Null((await _names.FindAsync("web.example")).Address);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull((await _names.FindAsync("web.example")).Address);
    }

    [Fact]
    public async Task Unresponsive_DNS_server_causes_one_pending_lookup_per_name_and_does_not_block_cached_lookups()
    {
        await _names.FindAsync("web.example");
        using var silence = new ManualResetEventSlim();
        _resolve = () =>
        {
            silence.Wait();
            return ["10.77.0.13"];
        };
        _clock.Advance(Refresh);

        for (var i = 0; i < 100; i++)
            Assert.True(_names.FindAsync("WEB.example").IsCompletedSuccessfully);
        var others = Enumerable.Range(0, 100).Select(_ => _names.FindAsync("mail.example")).ToArray();
        Poll.Until(() => _lookups.Count == 3, TestTimeout, "a lookup never began");
        silence.Set();

        Assert.All(await Task.WhenAll(others), found => Assert.Equal("10.77.0.13", found.Address?.ToString()));
        Assert.Equal(3, _lookups.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Prefetch_ends_with_the_lookup_or_at_its_timeout(bool responds)
    {
        var response = new TaskCompletionSource<string[]>();
        _resolve = () => response.Task.WaitAsync(TestTimeout).Result;
        var prefetch = _names.PrefetchAsync(["web.example", "10.0.0.1"], TimeSpan.FromSeconds(2));
        Assert.False(prefetch.IsCompleted);

        if (responds)
            response.SetResult(["10.77.0.12"]);
        else
            _clock.AdvanceSeconds(2);
        await prefetch.WaitAsync(TestTimeout);

        Assert.Equal(responds ? new HostAddress(IPAddress.Parse("10.77.0.12"), "") : HostAddress.Pending, _names.Find("web.example"));
        response.TrySetResult([]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public void Subscriber_is_notified_of_changes_at_its_interval_until_disposed(int seconds)
    {
        var (interval, lookupTime) = (TimeSpan.FromSeconds(seconds), TimeSpan.FromMilliseconds(20));
        var lookup = new TaskCompletionSource<string[]>();
        _resolve = () => lookup.Task.WaitAsync(TestTimeout).Result;
        using var changes = new BlockingCollection<string?>();
        using (_names.Watch(["web.example", "10.0.0.1"], interval, () => changes.Add(_names.Find("web.example").Address?.ToString())))
        {
            _clock.Advance(lookupTime);
            lookup.SetResult(["10.77.0.12"]);
            Assert.Equal("10.77.0.12", Next());
            _resolve = () => ["10.77.0.13"];
            _clock.Advance(interval - lookupTime);
            Assert.Equal("10.77.0.13", Next());
        }

        Assert.False(_clock.HasTimers);

        string? Next() => changes.TryTake(out var next, TestTimeout) ? next : "nothing was told";
    }

    /// <summary>Expires the cached result and returns the address after a new lookup.</summary>
    private string? AfterRefresh()
    {
        // The second lookup can only start after the first has finished.
        for (var i = 0; i < 2; i++)
        {
            var asked = _lookups.Count;
            Poll.Until(HasBegun, TestTimeout);

            bool HasBegun()
            {
                _clock.Advance(Refresh);
                return _names.FindAsync("web.example").IsCompleted && _lookups.Count > asked;
            }
        }

        return _names.Find("web.example").Address?.ToString();
    }
}
