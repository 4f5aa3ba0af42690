using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Tests.Cache;
using HaActors.Proxy.Waiting;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Waiting;

public sealed class PassTests
{
    private const long Now = 1_800_000_000_000, Hour = 3_600_000;

    private static readonly PassCookie Site = new("a.test");

    private readonly TicketKeyRing _keys = new();

    [Theory]
    [InlineData(0, true)]
    [InlineData(Hour - 1, true)]
    [InlineData(-5000, true)]
    [InlineData(Hour, false)]
    public void Pass_expires_and_tolerates_a_slow_clock(long age, bool isValid) =>
        Assert.Equal(isValid, Site.IsValid(Take(Issue(_keys, Now), out _), _keys, Now + age));

    [Fact]
    public void Pass_is_valid_wherever_its_key_is_known_but_only_for_its_site()
    {
        var pass = Take(Issue(_keys, Now), out _);
        var peer = new TicketKeyRing();
        Assert.False(Site.IsValid(pass, peer, Now));
        peer.Replace(peer.Current, _keys.All);
        Assert.True(Site.IsValid(pass, peer, Now));
        Assert.False(new PassCookie("b.test").IsValid(pass, peer, Now));
    }

    [Fact]
    public void Pass_has_the_format_that_earlier_releases_read()
    {
        var cookie = Issue(_keys, Now).Split('=');
        var bytes = Base64Url.DecodeFromChars(cookie[1]);
        var site = SHA256.HashData("a.test"u8);
        byte[] message = [.. "waiting room pass 1"u8, .. site, .. bytes[..16]];

        Assert.Equal($"ha-pass-{Convert.ToHexStringLower(site, 0, 4)}", cookie[0]);
        Assert.Equal(Now, BitConverter.ToInt64(bytes, 8));
        Assert.Equal(HMACSHA256.HashData(_keys.Current.MacKey, message)[..16], bytes[16..]);
    }

    [Fact]
    public void Pass_of_an_earlier_key_is_renewed_with_its_rank()
    {
        var pass = Take(Issue(_keys, Now), out _);
        var renewed = pass.Renew(WaitingPass.AdmittedAge, new TicketKeyRing().Current, Now + 1000);

        Assert.Null(pass.Renew(WaitingPass.AdmittedAge, _keys.Current, Now + 1000));
        Assert.Equal((pass.Id, Now), (renewed?.Id, renewed?.IssuedAt));
    }

    [Theory]
    [InlineData("/done?a=1#top", "/done?a=1")]
    [InlineData("https://A.test/done", "/done")]
    [InlineData("//a.test:8443", "/")]
    [InlineData("done", "/shop/done")]
    [InlineData("../done?next=http://b.test/", "/done?next=http://b.test/")]
    [InlineData("?sent", "/shop/order?sent")]
    [InlineData("#top", "/shop/order?step=2")]
    [InlineData("/größe 1?q='", "/gr%C3%B6%C3%9Fe%201?q=%27")]
    [InlineData("https://b.test/done", null)]
    public void Redirect_has_the_hash_of_the_request_that_follows_it(string location, string? target)
    {
        var query = target is not null && target.Contains('?') ? target[target.IndexOf('?')..] : "";
        var expected = target is null
            ? null
            : RedirectTarget.Hash(Encoding.ASCII.GetBytes(target[..^query.Length]), Encoding.ASCII.GetBytes(query));

        var hash = RedirectTarget.Resolve(Encoding.UTF8.GetBytes(location), "a.test"u8, "/shop/order"u8, "?step=2"u8);

        Assert.Equal(expected, hash);
        Assert.NotEqual(RedirectTarget.Hash("/shop/order"u8, []), hash);
    }

    [Fact]
    public void Pass_with_any_changed_character_is_invalid()
    {
        var cookie = Issue(_keys, Now);
        for (var i = 0; i < cookie.Length; i++)
        {
            var changed = cookie[..i] + (cookie[i] == 'A' ? 'Q' : 'A') + cookie[(i + 1)..];
            Assert.False(Site.IsValid(Take(changed, out _), _keys, Now), changed);
            Assert.False(Site.IsValid(Take(cookie[..i], out _), _keys, Now), cookie[..i]);
        }
    }

    [Theory]
    [InlineData("@", "")]
    [InlineData("@; a=1", "Cookie: a=1|")]
    [InlineData("a=1; @", "Cookie: a=1|")]
    [InlineData("a=1;@;b=\"x y\"", "Cookie: a=1;b=\"x y\"|")]
    [InlineData("ha-pass-0=x; @; a=ha-pass-", "Cookie: a=ha-pass-|")]
    [InlineData("a=1|Cookie: @|Cookie: b=2", "Cookie: a=1|Cookie: b=2|")]
    public void Passes_are_removed_from_the_request(string cookies, string expected)
    {
        var pass = Take(cookies.Replace("@", Issue(_keys, Now)), out var forwarded);
        Assert.Equal($"Host: a|{expected}Last: 1|", forwarded);
        Assert.True(Site.IsValid(pass, _keys, Now));
    }

    [Theory]
    [InlineData("@")]
    [InlineData("a=1; @; b=2")]
    [InlineData("@; a=1|Cookie: b=2; @")]
    public void Replay_can_parse_a_request_whose_pass_was_removed(string cookies)
    {
        var headers = $"Cookie: {cookies.Replace("@", Issue(_keys, Now))}|Last: 1";
        var bytes = Encoding.ASCII.GetBytes(CacheFixture.Request("/", headers));
        var head = new RequestHead(new byte[256]);
        Assert.Equal(HeadError.None, head.Parse(bytes));
        Site.Take(head, bytes);

        var copy = new RequestHead(new byte[256]);
        Assert.Equal(HeadError.None, copy.ParseLike(head, bytes));
        Assert.True(copy.TryGetValue(bytes, "last"u8, out var last));
        Assert.Equal("1", Encoding.ASCII.GetString(last));
    }

    [Fact]
    public void Issuing_and_verifying_allocate_nothing()
    {
        var pass = Take(Issue(_keys, Now), out _);
        var buffer = new byte[256];
        Allocations.AssertNone(() =>
        {
            var writer = new HeadWriter(buffer);
            Site.WriteSetCookie(ref writer, _keys.Current, pass, isSecure: true);
            Site.IsValid(pass, _keys, Now);
        });
    }

    [Fact]
    public void Overused_pass_gets_a_quarter_of_the_responses()
    {
        var usage = new PassUsage();
        var granted = Enumerable.Range(0, 1000).Count(responses => usage.TryCharge(7, isNavigation: true, responses));
        Assert.InRange(granted, 250, 270);
        Assert.True(usage.TryCharge(8, isNavigation: true, 1000));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Oldest_pass_goes_first_on_any_loop_and_every_fourth_turn_is_for_the_others(int loops)
    {
        using var proxy = new ProxyFixture(loops, http: new HttpSettings());
        var listener = proxy.Listen();
        var route = new RouteSettings(RouteTarget.Servers) { WaitingRoom = new([]), PassScope = "a.test" };
        proxy.Plane.ReplacePool(ProxyFixture.Pool(1, listener) with
        {
            Balancing = new() { QueueTimeout = ProxyFixture.TestTimeout },
            Http = new() { Route = route, ServerClose = true },
        });
        proxy.Plane.RunOnEveryLoop((_, _) => { });
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var clients = "--5-2713-86049".Select(_ => proxy.Connect()).ToList();
        foreach (var (index, name) in "--5-2713-86049".Index())
        {
            var cookie = name == '-' ? "" : $"Cookie: {Issue(proxy.Plane.TicketKeys, now + name)}";
            clients[index].SendText(CacheFixture.Request($"/{name}", cookie));
            ProxyFixture.WaitUntil(
                () => proxy.Plane.ReadCounters().Backends is [{ Servers: [{ Sessions: 1 }] } backend] && backend.Waiting == index,
                "the queue");
        }

        var order = "";
        while (order.Length < clients.Count)
        {
            using var server = ProxyFixture.Accept(listener);
            order += Message.Read(server).Head[5];
            server.SendText(CacheFixture.Response(""));
        }

        Assert.Equal("-012-345-678-9", order);
        clients.ForEach(client => client.Dispose());
    }

    private static string Issue(TicketKeyRing keys, long time)
    {
        var writer = new HeadWriter(new byte[256]);
        Site.WriteSetCookie(ref writer, keys.Current, WaitingPass.Create(time), isSecure: false);
        return Encoding.ASCII.GetString(writer.Written)["Set-Cookie: ".Length..].Split(';')[0];
    }

    private static WaitingPass Take(string cookies, out string forwarded)
    {
        var bytes = Encoding.ASCII.GetBytes(CacheFixture.Request("/", $"Cookie: {cookies}|Last: 1"));
        var head = new RequestHead(new byte[256]);
        Assert.Equal(HeadError.None, head.Parse(bytes));
        var pass = Site.Take(head, bytes).Pass;
        var writer = new HeadWriter(new byte[512]);
        writer.AddFields(bytes, head);
        forwarded = Encoding.ASCII.GetString(writer.Written).Replace("\r\n", "|");
        return pass;
    }
}
