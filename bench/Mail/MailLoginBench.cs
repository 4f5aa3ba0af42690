using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Bench.Crowds;
using HaActors.Bench.Health;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Mail;

/// <summary>
/// <c>./ha bench mail</c>: the CPU time of an IMAP login with a full TLS handshake, and the memory of an idle session, beside nginx's mail
/// proxy. nginx's lookup service runs in another process, whose time is not counted.
/// </summary>
internal sealed class MailLoginBench : IDisposable
{
    private const int Clients = 20, Logins = 500, WarmUpRounds = 2, Rounds = 3, IdleSessions = 1000;
    private const int ServerPort = 10143, LookupPort = 8080;
    private const double MaxIdleKilobytes = 15;
    private const string Host = "mail.test";

    private readonly TlsDefaults _tls = new();      // before the certificate, which is the first use of OpenSSL
    private readonly string _file = Path.GetTempFileName();
    private readonly X509Certificate2 _certificate = TestCa.SelfSigned(Host, TimeSpan.FromDays(90));

    public MailLoginBench()
    {
        using var key = _certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(_file, $"{_certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
    }

    /// <returns>0 if the targets are met.</returns>
    public int Run(string programs)
    {
        Tools.EnsureInstalled("nginx", "nginx-light");
        var mailModule = NginxModules.Prepare("mail");
        using var network = new LoopbackNamespace("habench-mail");
        using var server = new ImapStandIn(ServerPort);
        using var lookup = CrowdProxy.StartNginx(LookupPort, $$"""
            server {
              listen {{LookupPort}};
              add_header Auth-Status OK; add_header Auth-Server 127.0.0.1; add_header Auth-Port {{ServerPort}}; return 204;
            }
            """, "0");
        var service = $"protocol = imaps, to = \"127.0.0.1:{ServerPort}\", certificate = \"{_file}\", proxy-protocol = on";
        using var node = CrowdProxy.StartNode(
            programs, 993, $"ha.mailboxes.storage = shared\nha.services.m {{ {service}, balance = user }}");
        using var relay = CrowdProxy.StartNode(programs, 994, $"ha.admin.pbm.port = 9111\nha.services.m {{ {service}, listen = 994 }}");
        using var nginx = CrowdProxy.StartNginxWith(995, mailModule, $$"""
            mail {
              auth_http 127.0.0.1:{{LookupPort}}; proxy_protocol on;
              server { listen 995 ssl; protocol imap; ssl_protocols TLSv1.3; ssl_certificate {{_file}}; ssl_certificate_key {{_file}}; }
            }
            """);
        CrowdProxy[] proxies = [node, relay, nginx];
        string[] names = ["HaActors, balance = user", "HaActors, only ending TLS", "nginx"];

        var rounds = Enumerable.Range(0, WarmUpRounds + Rounds).Select(_ => Array.ConvertAll(proxies, MeasureLogin)).ToList();
        var times = proxies.Select((_, i) => rounds.Skip(WarmUpRounds).Select(round => round[i]).Order().ElementAt(Rounds / 2)).ToList();
        var sizes = Array.ConvertAll(proxies, MeasureIdleSession);
        for (var i = 0; i < proxies.Length; i++)
            Console.WriteLine($"{names[i],-26} {times[i],5:0} µs per login ({times[i] / times[^1]:0.00})  {sizes[i],5:0.0} kB if idle");
        var isMet = times[0] <= times[^1] && sizes[0] <= MaxIdleKilobytes;
        Console.WriteLine($"targets: no more CPU time than nginx, and at most {MaxIdleKilobytes} kB: {(isMet ? "met" : "missed")}");
        return isMet ? 0 : 1;
    }

    public void Dispose()
    {
        _certificate.Dispose();
        File.Delete(_file);
        _tls.Dispose();
    }

    private static void Exchange(SslStream connection, string command, string expected)
    {
        connection.Write(Encoding.ASCII.GetBytes(command));
        var reply = new byte[1024];
        var length = 0;
        while (!reply.AsSpan(0, length).EndsWith("\r\n"u8))
            length += connection.ReadAtLeast(reply.AsSpan(length), 1);
        var text = Encoding.ASCII.GetString(reply, 0, length);
        if (!text.StartsWith(expected, StringComparison.Ordinal))
            throw new BenchException($"the reply to \"{command.Trim()}\" is {text}");
    }

    // On new threads, which belong to the namespace of their creator.
    private static void RunClients(int users, Action<int> serve) => Task.WhenAll(
        Enumerable.Range(0, users).Chunk(users / Clients)
            .Select(share => Task.Factory.StartNew(() => Array.ForEach(share, serve), TaskCreationOptions.LongRunning)))
        .GetAwaiter().GetResult();

    /// <summary>In microseconds.</summary>
    private double MeasureLogin(CrowdProxy proxy)
    {
        var clock = proxy.Processes.StartCpuClock();
        RunClients(Logins, user =>
        {
            using var connection = LogIn(proxy.Endpoint, user);
            Exchange(connection, "b LOGOUT\r\n", "b OK");
        });
        var (all, compiler) = clock();
        return (all - compiler).TotalMicroseconds / Logins;
    }

    /// <summary>In kB, without the kernel's memory.</summary>
    private double MeasureIdleSession(CrowdProxy proxy)
    {
        var before = proxy.Processes.ReadOwnBytes();
        var sessions = new SslStream[IdleSessions];
        RunClients(IdleSessions, user => sessions[user] = LogIn(proxy.Endpoint, user));
        var growth = proxy.Processes.ReadOwnBytes() - before;
        Array.ForEach(sessions, session => session.Dispose());
        return growth / 1000.0 / IdleSessions;
    }

    private SslStream LogIn(IPEndPoint proxy, int user)
    {
        var connection = TlsClient.Connect(proxy, _certificate);
        Exchange(connection, "", "* OK");
        Exchange(connection, $"a LOGIN user{user}@example.com secret\r\n", "a OK");
        return connection;
    }
}
