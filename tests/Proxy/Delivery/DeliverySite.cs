using System.Net.Sockets;
using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Proxy.Tests.Login;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Delivery;

/// <summary>An LMTP client after MAIL, and the two servers of a <see cref="LoginSite"/>, which the test plays.</summary>
internal sealed class DeliverySite : IDisposable
{
    public const string Hello = "250-haactors\r\n250-8BITMIME\r\n250-ENHANCEDSTATUSCODES\r\n250-SMTPUTF8\r\n250 PIPELINING\r\n";

    private readonly LoginSite _site = new(new LoginSettings(LoginProtocol.Lmtp) { RecipientDelimiters = "+" });
    private readonly List<Socket> _accepted = [];

    public DeliverySite()
    {
        Client = _site.Connect();
        Client.SendText("LHLO mx\r\nMAIL FROM:<a@b> BODY=8BITMIME SMTPUTF8\r\n");
        Client.Expect($"{Hello}250 2.1.0 OK\r\n");
    }

    public Socket Client { get; }

    public ProxyFixture Proxy => _site.Proxy;

    public FrontendSettings Frontend => _site.Frontend;

    public Socket Accept(int host)
    {
        _accepted.Add(ProxyFixture.Accept(_site.Servers[host]));
        return _accepted[^1];
    }

    /// <summary>Sends the first recipient of a server, and plays that server until it has received MAIL.</summary>
    public Socket Open(int host, string recipient)
    {
        Client.SendText($"RCPT TO:<{recipient}>\r\n");
        var server = Accept(host);
        server.SendText("220 ready\r\n");
        server.Expect("LHLO mx\r\n");
        server.SendText("250-s\r\n250 8BITMIME\r\n");
        server.Expect("MAIL FROM:<a@b> BODY=8BITMIME\r\n");
        return server;
    }

    /// <summary>Like <see cref="Open"/>, but until the server has accepted the recipient.</summary>
    public Socket Add(int host, string recipient)
    {
        var server = Open(host, recipient);
        server.SendText("250 sender\r\n");
        Answer(server, recipient, "250 recipient\r\n");
        return server;
    }

    public void Answer(Socket server, string recipient, string reply)
    {
        server.Expect($"RCPT TO:<{recipient}>\r\n");
        server.SendText(reply);
        Client.Expect(reply);
    }

    public void BeginMessage(params Socket[] servers)
    {
        Client.SendText("DATA\r\n");
        ExpectCodes("354");
        foreach (var server in servers)
        {
            server.Expect("DATA\r\n");
            server.SendText("354 go\r\n");
        }
    }

    public void Send(string text, params Socket[] servers)
    {
        Client.SendText(text);
        Array.ForEach(servers, server => server.Expect(text));
    }

    public void ExpectCodes(string codes) => Assert.Equal(codes, string.Join(' ', codes.Split(' ').Select(_ => ReadLine()[..3])));

    public void Hold(string user) => Proxy.Plane.SetPlacement(PlacementOrder.Settled(
        LoginSite.Rules.WithMap(new Dictionary<ulong, string> { [UserMap.Hash(Encoding.UTF8.GetBytes(user))] = MailboxRules.Hold })));

    public void Dispose()
    {
        Client.Dispose();
        _accepted.ForEach(server => server.Dispose());
        _site.Dispose();
    }

    private string ReadLine()
    {
        var line = "";
        while (!line.EndsWith('\n'))
            line += (char)Client.ReceiveExactly(1)[0];
        return line;
    }
}
