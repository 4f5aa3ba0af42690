using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Names;

namespace HaActors.Net.Tests.Names;

public sealed class HostNamesTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(30);

    private readonly Clock _clock = new();
    private readonly BlockingCollection<string> _asked = [];
    private readonly HostNames _names;
    private Func<string[]> _answer = () => ["10.77.0.12"];

    public HostNamesTests() => _names = new HostNames(
        name =>
        {
            _asked.Add(name);
            return [.. _answer().Select(IPAddress.Parse)];
        },
        _clock);

    [Fact]
    public async Task Address_is_its_own_and_is_not_looked_up()
    {
        Assert.Equal(IPAddress.IPv6Loopback, (await _names.FindAsync("::1")).Address);
        Assert.Equal(IPAddress.Loopback, _names.Find("127.0.0.1").Address);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task Servers_that_share_a_name_have_an_address_each()
    {
        _answer = () => ["10.0.0.11", "10.0.0.2", "10.0.0.2"];

        var found = await Task.WhenAll(Enumerable.Range(1, 3).Select(place => _names.FindAsync($"app/{place}/3")));

        Assert.Equal(["10.0.0.2", "10.0.0.11", null], found.Select(host => host.Address?.ToString()));
        Assert.Equal("app has 2 addresses, and none is left for server 3", found[2].Failure);
        Assert.Single(_asked);
    }

    [Theory]
    [InlineData("10.0.0.1", "::1", "10.0.0.1")]
    [InlineData("10.0.0.2", "10.0.0.1", "10.0.0.2")]
    [InlineData("fd00::1", "fd00::2", "fd00::1")]
    public async Task IPv4_goes_first_then_order(string one, string other, string chosen)
    {
        _answer = () => [one, other];
        Assert.Equal(IPAddress.Parse(chosen), (await _names.FindAsync("web.example")).Address);
    }

    [Fact]
    public async Task Address_stays_while_it_is_among_those_found()
    {
        await _names.FindAsync("web.example");

        _answer = () => ["10.77.0.11", "10.77.0.12"];
        Assert.Equal("10.77.0.12", AfterRefresh());
        _answer = () => ["10.77.0.11", "10.77.0.13"];
        Assert.Equal("10.77.0.11", AfterRefresh());
    }

    [Fact]
    public async Task Last_address_outlives_a_name_server()
    {
        await _names.FindAsync("web.example");

        _answer = () => throw new SocketException((int)SocketError.TryAgain);

        Assert.Equal("10.77.0.12", AfterRefresh());
        Assert.StartsWith("web.example does not resolve: ", _names.Find("web.example").Failure);
    }

    [Fact]
    public async Task Name_without_an_address_is_looked_up_again_after_a_second()
    {
        _answer = () => throw new SocketException((int)SocketError.HostNotFound);
        Assert.Null((await _names.FindAsync("web.example")).Address);
        _answer = () => ["10.77.0.12"];

        Assert.Null((await _names.FindAsync("web.example")).Address);
        _clock.Pass(TimeSpan.FromSeconds(1));
        Assert.NotNull((await _names.FindAsync("web.example")).Address);
    }

    [Fact]
    public async Task Silent_name_server_holds_one_thread_per_name_and_nobody_with_an_address()
    {
        await _names.FindAsync("web.example");
        using var silence = new ManualResetEventSlim();
        _answer = () =>
        {
            silence.Wait();
            return ["10.77.0.13"];
        };
        _clock.Pass(Refresh);

        for (var i = 0; i < 100; i++)
            Assert.True(_names.FindAsync("WEB.example").IsCompletedSuccessfully);
        var others = Enumerable.Range(0, 100).Select(_ => _names.FindAsync("mail.example")).ToArray();
        Assert.True(SpinWait.SpinUntil(() => _asked.Count == 3, Patience), "a lookup never began");
        silence.Set();

        Assert.All(await Task.WhenAll(others), found => Assert.Equal("10.77.0.13", found.Address?.ToString()));
        Assert.Equal(3, _asked.Count);
    }

    [Fact]
    public void Follower_hears_of_changes_until_it_leaves()
    {
        using var changes = new BlockingCollection<string?>();
        using (_names.Follow(["web.example", "10.0.0.1"], () => changes.Add(_names.Find("web.example").Address?.ToString())))
        {
            _clock.Fire();
            Assert.Equal("10.77.0.12", Next());
            _answer = () => ["10.77.0.13"];
            _clock.Pass(Refresh);
            _clock.Fire();
            Assert.Equal("10.77.0.13", Next());
        }

        Assert.Empty(_clock.Timers);

        string? Next() => changes.TryTake(out var next, Patience) ? next : "nothing was told";
    }

    /// <summary>The address after a lookup that began when the last one was old.</summary>
    private string? AfterRefresh()
    {
        // The second one can only begin when the first has ended.
        for (var i = 0; i < 2; i++)
        {
            var asked = _asked.Count;
            Assert.True(SpinWait.SpinUntil(HasBegun, Patience));

            bool HasBegun()
            {
                _clock.Pass(Refresh);
                return _names.FindAsync("web.example").IsCompleted && _asked.Count > asked;
            }
        }

        return _names.Find("web.example").Address?.ToString();
    }

    /// <summary>Passes when told to; its timers fire when told to.</summary>
    private sealed class Clock : TimeProvider
    {
        private long _now = 1;

        public ConcurrentDictionary<ITimer, Action> Timers { get; } = new();

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _now);

        public void Pass(TimeSpan time) => Interlocked.Add(ref _now, time.Ticks);

        public void Fire()
        {
            foreach (var timer in Timers.Values)
                timer();
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new Timer(this);
            Timers[timer] = () => callback(state);
            return timer;
        }

        private sealed class Timer(Clock clock) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

            public void Dispose() => clock.Timers.TryRemove(this, out _);

            public ValueTask DisposeAsync() => throw new NotSupportedException();
        }
    }
}
