using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Proxy.SocketMap;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.SocketMap;

public sealed class SocketMapTests
{
    private static readonly SocketMapSettings Map = new(["example.com", "example.org"], Delimiters: "+", LmtpPort: 24);

    private static readonly MailboxRules Rules = (MailboxRules.Shared("10.0.0.21", "2001:db8::22") with
    {
        Storage = MailStorage.Local,
        DefaultServer = "10.0.0.21",
    }).WithMap(new Dictionary<ulong, string>
    {
        [UserMap.Hash("ann@example.com"u8)] = "2001:db8::22",
        [UserMap.Hash("lost@example.com"u8)] = "10.0.0.99",
    });

    [Theory]
    [InlineData("mail bob@example.org", "OK lmtp:inet:10.0.0.21:24")]
    [InlineData("mail Ann+news+more@Example.COM", "OK lmtp:inet:[2001:db8::22]:24")]
    [InlineData("mail +ann@example.com", "OK lmtp:inet:10.0.0.21:24")]
    [InlineData("mail lost@example.com", "TEMP the server of this user is not in service")]
    [InlineData("mail *", "NOTFOUND ")]
    [InlineData("mail ", "NOTFOUND ")]
    [InlineData("mail example.com", "NOTFOUND ")]
    [InlineData("mail @example.com", "NOTFOUND ")]
    [InlineData("mail ann@sub.example.com", "NOTFOUND ")]
    [InlineData("mail ann@example.com@example.net", "NOTFOUND ")]
    [InlineData("mail ann@exämple.com", "NOTFOUND ")]
    [InlineData("mail", "PERM the request has no key")]
    public void Lookup_gets_the_transport_only_for_a_user_of_a_listed_domain(string request, string reply)
    {
        using var proxy = Open();
        proxy.Plane.SetPlacement(PlacementOrder.Settled(Rules));
        using var client = proxy.Connect();

        client.SendText(Frame(request));

        client.Expect(Frame(reply));
    }

    [Fact]
    public void Waiting_user_gets_TEMP_while_outgoing_mail_is_not_held()
    {
        using var proxy = Open();
        using var client = proxy.Connect();

        client.SendText(Frame("mail bob@example.com") + Frame("mail bob@example.net") + "20:mail bob@exa");
        client.Expect(Frame("TEMP the nodes are moving this user") + Frame("NOTFOUND "));
        proxy.Plane.SetPlacement(PlacementOrder.Settled(Rules));
        client.SendText("mple.com,");

        client.Expect(Frame("OK lmtp:inet:10.0.0.21:24"));
    }

    [Fact]
    public void Longest_request_is_answered()
    {
        using var proxy = Open();
        using var client = proxy.Connect();

        client.SendText(Frame("mail " + "@example.com".PadLeft(Netstring.MaxLength - 5, 'a')));

        client.Expect(Frame("NOTFOUND "));
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\n")]
    [InlineData(":,")]
    [InlineData("4001:")]
    [InlineData("00000000")]
    [InlineData("3:abcd")]
    public void Invalid_netstring_ends_the_connection(string text)
    {
        using var proxy = Open();
        using var client = proxy.Connect();

        client.SendText(text);

        client.ExpectReset();
    }

    [Fact]
    public void Client_outside_the_list_is_reset()
    {
        using var proxy = Open();
        var others = new HttpCondition.Not(new HttpCondition.Source([IPNetwork.Parse("10.0.0.0/24")]));
        proxy.Plane.OpenFrontend(proxy.Frontend with { SocketMap = Map, ConnectionRules = [new(others, new HttpAction.Reject())] });

        var error = Assert.Throws<SocketException>(() =>
        {
            using var client = proxy.Connect();
            client.Receive(new byte[1]);
        });

        Assert.Equal(SocketError.ConnectionReset, error.SocketErrorCode);
    }

    [Fact]
    public void Reload_ends_the_connections_that_have_the_old_domains()
    {
        using var proxy = Open();
        using var client = proxy.Connect();
        client.SendText(Frame("mail *"));
        client.Expect(Frame("NOTFOUND "));

        proxy.Plane.OpenFrontend(proxy.Frontend with { SocketMap = Map with { Domains = ["example.net"] } });

        client.ExpectEof();
    }

    [Fact]
    public void Lookup_allocates_nothing()
    {
        var users = UserDirectory.Empty.With(PlacementOrder.Settled(Rules));
        var buffer = new byte[TransportLookup.MaxReplyLength];

        Allocations.AssertNone(() => TransportLookup.Answer("mail ann+x@example.com"u8, Map, users, buffer));
    }

    private static string Frame(string text) => $"{Encoding.Latin1.GetByteCount(text)}:{text},";

    private static ProxyFixture Open()
    {
        var proxy = new ProxyFixture(loops: 1, logSampling: 1);
        proxy.Plane.OpenFrontend(proxy.Frontend with { SocketMap = Map });
        return proxy;
    }
}
