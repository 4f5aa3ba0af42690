using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Bench.Crowds;
using HaActors.Bench.Health;

namespace HaActors.Bench.Mail;

/// <summary>
/// <c>./ha bench delivery</c>: the CPU time of an LMTP delivery on a new connection, beside Dovecot's proxy. The server discards the mail.
/// </summary>
internal static class DeliveryBench
{
    private const int Clients = 4, WarmUpRounds = 2, Rounds = 3, ServerPort = 2424;

    /// <returns>0 if the target is met.</returns>
    public static int Run(string programs)
    {
        Tools.EnsureInstalled("dovecot", "dovecot-lmtpd");
        using var network = new LoopbackNamespace("habench-delivery");
        using var server = new TcpListener(IPAddress.Loopback, ServerPort);
        server.Start(1024);
        _ = AcceptAsync(server);
        using var node = CrowdProxy.StartNode(programs, 24, $$"""
            ha.mailboxes.storage = shared
            ha.services.lmtp { protocol = lmtp, balance = user, allow = ["0.0.0.0/0"], to = "127.0.0.1:{{ServerPort}}" }
            """);
        using var dovecot = CrowdProxy.StartDovecot(25, $$"""
            protocols = lmtp
            lmtp_proxy = yes
            passdb {
              driver = static
              args = proxy=y nopassword=y host=127.0.0.1 port={{ServerPort}}
            }
            service lmtp {
              inet_listener lmtp {
                port = 25
              }
            }
            """);

        var isMet = true;
        foreach (var (kilobytes, count) in new[] { (10, 400), (1000, 40) })
        {
            var message = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat($"{new string('x', 78)}\r\n", kilobytes * 13)) + ".\r\n");
            var rounds = Enumerable.Range(0, WarmUpRounds + Rounds)
                .Select(_ => (Node: Measure(node, message, count), Dovecot: Measure(dovecot, message, count))).ToList()[WarmUpRounds..];
            var own = rounds.Select(round => round.Node).Order().ElementAt(Rounds / 2);
            var other = rounds.Select(round => round.Dovecot).Order().ElementAt(Rounds / 2);
            Console.WriteLine($"{kilobytes,5} kB: HaActors {own,6:0} µs, Dovecot {other,6:0} µs per delivery ({own / other:0.00})");
            isMet &= own <= other;
        }

        Console.WriteLine($"target: no more CPU time than Dovecot's proxy: {(isMet ? "met" : "missed")}");
        return isMet ? 0 : 1;
    }

    /// <summary>In microseconds. The clients run on new threads, which belong to the namespace of their creator.</summary>
    private static double Measure(CrowdProxy proxy, byte[] message, int count)
    {
        var clock = proxy.Processes.StartCpuClock();
        Task.WaitAll(Enumerable.Range(0, count).Chunk(count / Clients).Select(users => Task.Factory.StartNew(
            () => Array.ForEach(users, user => Deliver(proxy.Endpoint, user, message)), TaskCreationOptions.LongRunning)));
        var (all, compiler) = clock();
        return (all - compiler).TotalMicroseconds / count;
    }

    private static void Deliver(IPEndPoint proxy, int user, byte[] message)
    {
        using var client = new TcpClient { NoDelay = true, ReceiveTimeout = 60_000 };
        client.Connect(proxy);
        using var reader = new StreamReader(client.GetStream(), Encoding.ASCII);
        Exchange([], "220 ");
        Exchange([.. "LHLO mx.example.net\r\n"u8], "250 ");
        Exchange(Encoding.ASCII.GetBytes($"MAIL FROM:<a@example.net>\r\nRCPT TO:<user{user}@example.com>\r\nDATA\r\n"), "354 ");
        Exchange(message, "250 ");
        Exchange([.. "QUIT\r\n"u8], "221 ");

        void Exchange(byte[] text, string expected)
        {
            client.Client.Send(text);
            while (reader.ReadLine() is var line && line?.StartsWith(expected, StringComparison.Ordinal) != true)
            {
                if (line is not ['2', ..])
                    throw new BenchException($"{proxy} has replied \"{line}\" instead of {expected}");
            }
        }
    }

    // Disposing the listener ends this task with an exception, as a reset ends that of a client.
    private static async Task AcceptAsync(TcpListener listener)
    {
        while (true)
            _ = ServeAsync(await listener.AcceptSocketAsync());
    }

    private static async Task ServeAsync(Socket client)
    {
        client.NoDelay = true;
        await using var stream = new NetworkStream(client, ownsSocket: true);
        using var reader = new StreamReader(stream, Encoding.ASCII, false, 1 << 16);
        await stream.WriteAsync("220 ready\r\n"u8.ToArray());
        while (await reader.ReadLineAsync() is { } line)
        {
            var reply = line switch
            {
                ['x', ..] or ['\t', ..] or ['R', 'e', ..] => "",
                ['L', ..] => "250-server\r\n250-8BITMIME\r\n250-ENHANCEDSTATUSCODES\r\n250 PIPELINING\r\n",
                "DATA" => "354 go on\r\n",
                "QUIT" => "221 2.0.0 bye\r\n",
                _ => "250 2.0.0 OK\r\n",
            };
            if (reply.Length > 0)
                await stream.WriteAsync(Encoding.ASCII.GetBytes(reply));
        }
    }
}
