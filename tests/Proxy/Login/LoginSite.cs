using System.Net;
using System.Net.Sockets;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Login;

/// <summary>A frontend that reads the login, and two servers that the test plays. Alice's is the first, and Bob's the second.</summary>
internal sealed class LoginSite : IDisposable
{
    public const string Unavailable = "NO [UNAVAILABLE] The mail server is temporarily unavailable. Try again later.\r\n";

    public static readonly MailboxRules Rules = MailboxRules.Shared("127.0.0.1", "127.0.0.2");

    public LoginSite(LoginSettings? login = null, bool hasTls = false, bool isPlaced = true, Func<PoolServer, PoolServer>? change = null)
    {
        var tls = hasTls ? new TlsBindSettings([Authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false) : null;
        Proxy = new ProxyFixture(loops: 1, tls: tls, logSampling: 1);
        Frontend = Proxy.Frontend with { Login = login ?? new LoginSettings(LoginProtocol.Imap) { AllowsPlaintext = true } };
        Proxy.Plane.OpenFrontend(Frontend);
        Servers = [.. Rules.Hosts.Select(host => Listen(host.Name))];
        var servers = Servers.Select((each, i) => new PoolServer($"s{i + 1}", (IPEndPoint)each.LocalEndPoint!, 100)
        {
            Host = Rules.Hosts[i].Name,
        });
        Proxy.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.User, [.. servers.Select(change ?? (each => each))])
        {
            Balancing = new BalanceSettings { Retries = 0, Redispatch = Redispatch.Never },
        });
        if (isPlaced)
            Proxy.Plane.SetPlacement(PlacementOrder.Settled(Rules));
    }

    public static string Alice { get; } = FindName("alice", host: 0);

    public static string Bob { get; } = FindName("bob", host: 1);

    public TestCa Authority { get; } = new();

    public ProxyFixture Proxy { get; }

    public FrontendSettings Frontend { get; }

    public Socket[] Servers { get; }

    /// <summary>Returns a name with this start that belongs to the host.</summary>
    public static string FindName(string start, int host)
    {
        var order = PlacementOrder.Settled(Rules);
        var locator = new UserLocator(order.Rules, order.Placement);
        return Enumerable.Range(1, 100).Select(number => $"{start}{number}")
            .First(name => locator.Allows(System.Text.Encoding.Latin1.GetBytes(name), Rules.Hosts[host].Name));
    }

    /// <summary>Connects, and reads the greeting.</summary>
    public Socket Connect()
    {
        var client = Proxy.Connect();
        while (client.ReceiveExactly(1)[0] != '\n')
        {
        }

        return client;
    }

    /// <summary>Plays an IMAP server until it has received the login.</summary>
    public Socket AcceptLogin(int host, string tag, string name)
    {
        var server = ProxyFixture.Accept(Servers[host]);
        server.SendText("* OK ready\r\n");
        server.Expect($"{tag} LOGIN \"{name}\" \"secret\"\r\n");
        return server;
    }

    public void Dispose()
    {
        Proxy.Dispose();
        Authority.Dispose();
        Array.ForEach(Servers, server => server.Dispose());
    }

    private static Socket Listen(string host)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Parse(host), ProxyFixture.FreePort().Port));
        listener.Listen();
        return listener;
    }
}
