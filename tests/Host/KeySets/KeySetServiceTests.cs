using System.Threading.Channels;
using HaActors.Host.KeySets;
using HaActors.Host.State;
using HaActors.Host.Tests.Downloads;
using HaActors.Host.Tests.Proxy.Tokens;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Proxy.Jwt;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.KeySets;

public sealed class KeySetServiceTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly TestIssuer _first = new("k1"), _second = new("k2");
    private readonly ManualClock _clock = new();
    private readonly KeySetTable _table = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly Channel<KeySetState> _sent = Channel.CreateUnbounded<KeySetState>();
    private readonly HttpsStandIn _provider;
    private readonly KeySetService _service;
    private readonly NodeConfiguration _settings;

    public KeySetServiceTests()
    {
        _provider = new HttpsStandIn(_ca);
        _service = new KeySetService(_table, state => _sent.Writer.TryWrite(state), _problems, new TestLogger(_ => { }))
        {
            Time = _clock,
            TrustedRoots = File.ReadAllText(_ca.CaFile),
        };
        var jwt = $"jwt {{ issuer = \"{_provider.Url}\", audience = a }}";
        _settings = TestConfig.ReadValid($"ha.sites.localhost {{ respond = ok, https = off, {jwt} }}").Services;
        Publish(TestIssuer.KeySetOf(_first));
    }

    private KeySetSource Source => new(_provider.Url, IsIssuer: true);

    public void Dispose()
    {
        _service.Dispose();
        _provider.Dispose();
        _first.Dispose();
        _second.Dispose();
        _ca.Dispose();
    }

    [Fact]
    public async Task Removed_key_is_gone_after_a_minute()
    {
        _service.Configure(_settings);
        Assert.Equal("k1", await AwaitCheckAsync());
        Publish(TestIssuer.KeySetOf(_second));

        Assert.Equal("k2", await AwaitCheckAsync(after: KeySetFollower.Interval));
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public async Task Many_demands_cause_one_download_after_the_pause()
    {
        _service.Configure(_settings);
        await AwaitCheckAsync();
        await Poll.UntilAsync(() => _clock.HasTimers);
        Publish(TestIssuer.KeySetOf(_first, _second));

        for (var i = 1; i <= 100; i++)
            _service.OnDemand(new KeySetDemand(Source, _clock.GetTimestamp() + i));

        Assert.Equal("k1 k2", await AwaitCheckAsync(after: KeySetFollower.MinPause));
        Assert.Equal(3, _provider.Requests.Count);
    }

    [Theory]
    [InlineData("<html>", "not valid JSON")]
    [InlineData("{\"error\":1}", "not a JSON Web Key Set")]
    public async Task Invalid_download_changes_nothing_and_is_reported_until_one_succeeds(string body, string reason)
    {
        _service.Configure(_settings);
        await AwaitCheckAsync();
        _provider.Serve(body);

        await AwaitCheckAsync(after: KeySetFollower.Interval);
        Assert.Equal("k1", await AwaitCheckAsync(after: KeySetFollower.RetryInterval));
        await Poll.UntilAsync(() => _problems.Current is [{ Kind: ProblemKind.JwtDownload } problem] && problem.Text.Contains(reason));
        Publish(TestIssuer.KeySetOf(_first));
        await AwaitCheckAsync(after: KeySetFollower.RetryInterval);
        await Poll.UntilAsync(() => _problems.Current.IsEmpty);
    }

    [Fact]
    public async Task Node_without_keys_says_why_until_a_peer_sends_some()
    {
        _provider.Respond = _ => HttpsStandIn.Response("", "502 Bad Gateway");
        _service.Configure(_settings);

        Assert.Equal("", await AwaitCheckAsync());
        await Poll.UntilAsync(() => _problems.Current is [{ Kind: ProblemKind.JwtKeys } problem] && problem.Text.Contains("status 502"));
        Assert.Empty(await _service.LoadNewAsync(_settings));
        _table.Merge(new KeySet(Source, 1, TestIssuer.KeysOf(_second)));

        Assert.Equal("k2", Assert.Single((await _sent.Reader.ReadAsync()).Keys).Id);
        Assert.Empty(_problems.Current);
    }

    [Theory]
    [InlineData("{\"keys\":[]}", "", "has no usable key")]
    [InlineData("", "/", "the two must be identical")]
    public async Task New_source_must_load(string keys, string issuerSuffix, string reason)
    {
        Publish(keys, issuerSuffix);
        Assert.Contains(reason, Assert.Single(await _service.LoadNewAsync(_settings)));

        Publish(TestIssuer.KeySetOf(_first));

        Assert.Empty(await _service.LoadNewAsync(_settings));
        Assert.Single(_table.Find(Source)!.Keys);
    }

    [Fact]
    public void Latest_keys_win_whatever_the_clocks_say_and_are_stored()
    {
        var peer = new KeySet(Source, Version: 5000, TestIssuer.KeysOf(_first));
        _table.Merge(peer);
        _table.Replace(Source, peer, TestIssuer.KeysOf(_second), DateTimeOffset.UnixEpoch);
        _table.Merge(peer);
        _table.Replace(Source, peer, peer.Keys, DateTimeOffset.UtcNow);

        var stored = Assert.Single(new KeySetFormat().Decode(new KeySetFormat().Encode(_table.ReadAll())));

        Assert.Equal((Source, TestIssuer.KeysOf(_second)[0]), (stored.Source, Assert.Single(stored.Keys)));
    }

    private void Publish(string keys, string issuerSuffix = "") => _provider.Respond = head => HttpsStandIn.Response(
        head.StartsWith("GET /list/.well-known/openid-configuration ", StringComparison.Ordinal)
            ? $$"""{"issuer":"{{_provider.Url}}{{issuerSuffix}}","jwks_uri":"{{_provider.Url}}/keys"}"""
            : keys);

    /// <summary>Returns the IDs of the keys that the worker has after the next attempt.</summary>
    private async Task<string> AwaitCheckAsync(TimeSpan after = default)
    {
        if (after > TimeSpan.Zero)
        {
            await Poll.UntilAsync(() => _clock.HasTimers);
            _clock.Advance(after);
        }

        while (true)
        {
            var state = await _sent.Reader.ReadAsync().AsTask().WaitAsync(Poll.DefaultTimeout);
            if (state.CheckedAt == _clock.GetTimestamp())
                return string.Join(' ', state.Keys.Select(key => key.Id));
        }
    }
}
