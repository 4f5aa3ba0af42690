using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Quic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Http3;
using HaActors.Proxy.Tests.Core;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http3.Http3Site;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http3;

/// <summary>What a client can cause before and after it has proved its address.</summary>
[Trait("Tier", "Full")]
public sealed class QuicGuardTests
{
    private const int Budget = 64 << 20;
    private const int ResetLength = 25;
    private const string Endless = "HTTP/1.1 200 OK\r\n\r\n";

    private static readonly LimitSettings OneConnection =
        new("l", new LimitKey(StickKey.Source), LimitCount.Connections, 1, TimeSpan.FromHours(1), new LimitAction.Reject());

    [Fact]
    public async Task Limits_count_only_validated_addresses()
    {
        using var site = new Http3Site(isLocal: true);
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Limits = [OneConnection] });
        using var silent = OpenUdp();
        for (var i = 0; i < 3; i++)
            silent.Send(site.CaptureInitial(), site.Proxy.Endpoint);
        WaitUntil(() => site.Proxy.Www.Total == 3, "three handshakes");

        Assert.Contains(Ok, await site.RequestAsync());
        Assert.DoesNotContain(Ok, await site.RequestAsync());
        Assert.Equal(1, site.Proxy.Www.Denied);
    }

    [Fact]
    public void Banned_address_gets_no_reply()
    {
        using var site = new Http3Site();
        var guard = site.Proxy.Plane.Guard;
        guard.ApplyLists(guard.Lists with { Banned = [new(IPAddress.Loopback, 32)] });
        using var socket = OpenUdp();
        socket.Send(site.CaptureInitial(), site.Proxy.Endpoint);
        WaitUntil(() => site.Proxy.Www.Denied == 1, "the count");
        Assert.Equal(0, site.Proxy.Www.Total + socket.Available);
    }

    [Fact]
    public void Silent_address_gets_at_most_three_times_its_bytes_and_times_out()
    {
        using var site = new Http3Site();
        var large = site.Authority.ForBind(["localhost", .. Enumerable.Range(0, 200).Select(_ => $"{Guid.NewGuid()}.test")]);
        site.Proxy.Plane.OpenFrontend(site.Frontend with
        {
            Tls = site.Frontend.Tls! with { Certificates = [large] },
            Http = new HttpSettings { RequestTimeout = TimeSpan.FromMilliseconds(300) },
        });
        using var silent = OpenUdp();
        var sent = silent.Send(site.CaptureInitial(), site.Proxy.Endpoint);
        WaitUntil(() => site.Proxy.OutcomeCount(SessionOutcome.RequestTimeout) == 1, "the timeout");

        var received = 0;
        while (silent.Available > 0)
            received += Receive(silent).Length;
        Assert.InRange(received, 1, 3 * sent);
    }

    [Fact]
    public void Unfinished_handshakes_lead_to_Retry()
    {
        using var site = new Http3Site();
        using var silent = OpenUdp();
        var initial = site.CaptureInitial();
        initial[^1] ^= 1;
        WaitUntil(() => silent.Send(initial, site.Proxy.Endpoint) > 0 && silent.Available > 0, "a reply");
        Assert.Equal(0xf0, Receive(silent)[0] & 0xf0);
        Assert.True(site.Proxy.Www.Total >= QuicListener.MaxUnvalidated);
    }

    [Fact]
    public async Task Client_is_served_after_a_Retry_when_memory_is_short()
    {
        using var site = new Http3Site(isLocal: true, Budget);
        site.Proxy.Plane.Loops[0].Memory.Budget.AddMemory(Budget / 16 * 9);
        var log = await site.RequestAsync();
        Assert.Contains("type=Retry", log);
        Assert.Contains(Ok, log);
    }

    [Fact]
    public void Retry_token_is_bound_to_address_ID_and_time()
    {
        SocketName client = new([192, 0, 2, 1], 1000), other = new([192, 0, 2, 2], 1000);
        PacketId first = new("12345678"u8), next = new("abcdefgh"u8);
        var token = new byte[QuicTokens.MaxRetryLength];
        token = token[..QuicTokens.WriteRetry(token, client, first, next, now: 0)];

        Assert.True(first.Equals(QuicTokens.ReadRetry(token, client, next, now: 1000)));
        Assert.False(QuicTokens.ReadRetry(token, other, next, now: 0).HasValue);
        Assert.False(QuicTokens.ReadRetry(token, client, first, now: 0).HasValue);
        Assert.False(QuicTokens.ReadRetry(token, client, next, now: 60_000).HasValue);
    }

    [Fact]
    public void Stalled_client_is_evicted_when_memory_runs_out()
    {
        using var site = new Http3Site(memory: Budget);
        using var relay = new UdpRelay(site.Proxy.Endpoint);
        _ = site.RequestAsync("-q", via: relay.Endpoint);
        using var server = site.Accept(out _);
        relay.DropReplies(_ => true);
        server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n{new string('a', 100_000)}");
        Assert.Contains(" 200 ", site.Proxy.NextLogLine());
        Assert.Equal(1, site.Proxy.Www.Sessions);

        site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.Charge(Budget));
        WaitUntil(() => site.Proxy.OutcomeCount(SessionOutcome.OverBudget) == 1, "the eviction");
        site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.Release(Budget));
    }

    [Fact]
    public async Task Client_keeps_its_download_at_a_new_address_where_the_limits_then_count_it()
    {
        using var site = new Http3Site();
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Limits = [OneConnection] });
        using var relay = new UdpRelay(site.Proxy.Endpoint);
        var client = site.RequestAsync("-q", via: relay.Endpoint);
        using var server = site.Accept(out _);
        server.SendText(Endless);

        relay.MoveTo(IPAddress.Parse("127.0.0.2"));
        SendUntil(() => site.Proxy.Plane.ListSessions(new SessionFilter(), 10).Any(session => $"{session}".Contains("127.0.0.2")));
        Assert.Equal(0, site.Proxy.Www.Denied);
        relay.MoveTo(IPAddress.Loopback);
        SendUntil(() => site.Proxy.Www.Denied == 1);
        await client;

        // Only the client's acknowledgements reveal its address.
        void SendUntil(Func<bool> condition) => WaitUntil(
            () =>
            {
                server.Send("a"u8, default, out _);
                return condition();
            },
            "the new address");
    }

    [Fact]
    public async Task Client_that_missed_the_end_of_its_connection_gets_a_stateless_reset()
    {
        using var site = new Http3Site();
        using var relay = new UdpRelay(site.Proxy.Endpoint);
        var client = site.RequestAsync(via: relay.Endpoint);
        using var server = site.Accept(out _);
        WaitUntil(() => relay.LastSent.Length > 0, "a short header");
        // With the client's long ID, only a reset can be this short.
        relay.DropReplies(reply => reply.Length > ResetLength);
        site.Proxy.Plane.KillSessions(new SessionFilter(), SessionOutcome.Killed);
        relay.RepeatLastSent(ResetLength + 1);
        Assert.Contains(" SR token=", await client);
    }

    [Fact]
    public async Task Damaged_datagrams_do_no_harm()
    {
        using var site = new Http3Site(isLocal: true);
        using var socket = OpenUdp();
        var initial = site.CaptureInitial();
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var datagram = initial.ToArray();
            datagram[random.Next(50)] = (byte)random.Next(256);
            Array.Resize(ref datagram, i % 2 == 0 ? i / 2 % 60 : random.Next(3000));
            socket.Send(datagram, site.Proxy.Endpoint);
        }

        Assert.Contains(Ok, await site.RequestAsync());
    }

    [Fact]
    public async Task Exception_at_any_step_ends_only_its_connection_and_leaks_nothing()
    {
        using var site = new Http3Site(isLocal: true);
        await File.WriteAllBytesAsync(site.PathOf("upload"), new byte[3000]);
        var memory = site.Proxy.Plane.Loops[0].Memory;
        for (var step = 0; step < 14; step++)
        {
            var left = step;
            memory.FaultInjector = () => _ = left-- == 0 ? throw new InjectedFault() : 0;
            await site.RequestAsync($"-q -n 2 -m POST -d {site.PathOf("upload")}");
        }

        memory.FaultInjector = null;
        Assert.True(site.Proxy.Plane.Faults.Total > 0);
        Assert.Contains(Ok, await site.RequestAsync());
    }
}
