using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy;

namespace HaActors.Tests.Shared;

/// <summary>The result of a soak test.</summary>
/// <param name="Sessions">The number of connections that clients made.</param>
/// <param name="Frontends">The final counters.</param>
/// <param name="Faults">Descriptions of the failures; empty if the test passed.</param>
internal sealed record SoakReport(long Sessions, ImmutableArray<FrontendCounters> Frontends, ImmutableArray<string> Faults);

/// <summary>
/// Runs clients and servers that abort at random, in modes tcp and http, with and without TLS, while an operator keeps changing the data
/// plane's pools, settings and sessions. Afterwards every accepted connection must have ended exactly once, and nothing may have leaked.
/// </summary>
internal sealed class TrafficSoak(int seed, int clientsPerMode)
{
    private const int ShortTimeoutMs = 20;

    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private static readonly string[] Modes = ["tcp", "http", "tcp-tls", "http-tls"];

    private readonly CancellationTokenSource _clientsStop = new();
    private readonly CancellationTokenSource _serversStop = new();
    private readonly List<Socket> _listeners = [];
    private long _connected;

    /// <param name="sessions">The minimum number of sessions; a busy machine takes longer to reach it.</param>
    public SoakReport Run(TimeSpan time, long sessions = 0)
    {
        // The runtime opens its own socket descriptors when the first socket is used.
        using (var first = Listener())
            Connect((IPEndPoint)first.LocalEndPoint!).Dispose();
        using var authority = new TestCa();
        var before = Descriptors.Open();
        var faults = ImmutableArray.CreateBuilder<string>();
        ImmutableArray<FrontendCounters> frontends;
        using (var plane = new DataPlane(loops: 2))
        {
            FrontendSettings[] settings = [.. Modes.Select(mode => Frontend(mode, authority))];
            foreach (var each in settings)
                plane.OpenFrontend(each);
            Thread[] servers = [.. Modes.Take(2).SelectMany((mode, i) => Serve(mode, i))];
            ReplacePools(plane, FullPool);
            Thread[] clients =
            [
                .. settings.SelectMany((each, i) =>
                    Enumerable.Range(0, clientsPerMode)
                        .Select(n => Start(() => RunClients(each, (i * 1000) + n, authority.RootCertificate)))),
            ];
            var operators = Start(() => Reconfigure(plane, settings));

            Thread.Sleep(time);
            Poll.TryUntil(() => Interlocked.Read(ref _connected) >= sessions, TestTimeout);
            _clientsStop.Cancel();
            foreach (var each in clients)
                each.Join();
            operators.Join();
            ReplacePools(plane, FullPool);
            WaitUntil(faults, "all sessions have ended", () => plane.ReadCounters().Frontends.All(each => each.Sessions == 0));
            WaitUntil(
                faults,
                "every connection was accepted",
                () => plane.ReadCounters().Frontends.Sum(each => each.Total) == Interlocked.Read(ref _connected));
            WaitUntil(
                faults, "no place at a server is taken",
                () => plane.ReadCounters().Servers.All(each => each is { Sessions: 0, Waiting: 0 }));
            WaitUntil(faults, "no session holds a buffer or a pipe", () => plane.GetHeldResources() == (0, 0));
            frontends = plane.ReadCounters().Frontends;
            foreach (var each in frontends.Where(each => each.Total != each.Outcomes.Sum()))
                faults.Add($"{each.Frontend}: {each.Total} accepted, {each.Outcomes.Sum()} ended");
            _serversStop.Cancel();
            foreach (var each in servers)
                each.Join();
        }

        foreach (var each in _listeners)
            each.Dispose();
        foreach (var left in Descriptors.Open().Except(before))
            faults.Add($"left open: {left}");
        return new SoakReport(_connected, frontends, faults.ToImmutable());
    }

    private IEnumerable<Thread> Serve(string mode, int index)
    {
        for (var n = 0; n < 2; n++)
        {
            var listener = Listener();
            _listeners.Add(listener);
            for (var i = 0; i < clientsPerMode; i++)
            {
                var peer = new SoakPeer(new Random(seed + 10_000 + (index * 1000) + (n * 100) + i));
                yield return Start(() => RunServers(listener, mode == "tcp" ? peer.RunTcp : peer.RunHttpServer));
            }
        }
    }

    // Two live servers, one of which queues sessions, and one server that refuses connections.
    private ServerPool FullPool(string mode)
    {
        var at = mode == "tcp" ? 0 : 2;
        return new ServerPool(mode, BalanceAlgorithm.RoundRobin,
        [
            new PoolServer("s1", (IPEndPoint)_listeners[at].LocalEndPoint!, 100) { MaxConnections = 3 },
            new PoolServer("s2", (IPEndPoint)_listeners[at + 1].LocalEndPoint!, 100),
            new PoolServer("s3", new IPEndPoint(IPAddress.Loopback, 1), 50),
        ])
        { Balancing = new() { QueueTimeout = TimeSpan.FromMilliseconds(30) } };
    }

    private static void ReplacePools(DataPlane plane, Func<string, ServerPool> pool)
    {
        foreach (var mode in Modes.Take(2))
            plane.ReplacePool(pool(mode));
    }

    private void Reconfigure(DataPlane plane, FrontendSettings[] settings)
    {
        var random = new Random(seed);
        while (!_clientsStop.Token.WaitHandle.WaitOne(30))
        {
            switch (random.Next(5))
            {
                case 0:
                    plane.KillSessions(new SessionFilter(Backend: Modes[random.Next(2)], Server: random.Next(2) == 0 ? "s1" : null));
                    break;
                case 1:
                    ReplacePools(plane, mode => FullPool(mode) with { Servers = [] });
                    break;
                case 2:
                    ReplacePools(plane, mode => FullPool(mode) with { Servers = [FullPool(mode).Servers[random.Next(2)]] });
                    break;
                case 3:
                    plane.OpenFrontend(settings[random.Next(settings.Length)] with { MaxConnections = random.Next(2, 100) });
                    break;
                default:
                    ReplacePools(plane, FullPool);
                    break;
            }
        }
    }

    private void RunClients(FrontendSettings frontend, int index, X509Certificate2 authority)
    {
        var random = new Random(seed + index);
        var peer = new SoakPeer(random);
        while (!_clientsStop.IsCancellationRequested)
        {
            using var socket = TryConnect(frontend.Binds[0]);
            Interlocked.Increment(ref _connected);
            if (socket is null)
                continue;
            using Stream stream = frontend.Tls is null ? new NetworkStream(socket) : new SslStream(new NetworkStream(socket));
            Try(() =>
            {
                if (stream is SslStream tls)
                {
                    // With the short timeout, nearly all clients on a busy machine would abort in the handshake and never get further.
                    socket.ReceiveTimeout = random.Next(4) == 0 ? ShortTimeoutMs : (int)TestTimeout.TotalMilliseconds;
                    tls.AuthenticateAsClient(Trusting(authority));
                    socket.ReceiveTimeout = ShortTimeoutMs;
                }

                if (frontend.Http is null)
                    peer.RunTcp(stream, socket);
                else
                    peer.RunHttpClient(stream, socket);
            });
        }
    }

    private void RunServers(Socket listener, Action<Stream, Socket> act)
    {
        while (!_serversStop.IsCancellationRequested)
        {
            if (!listener.Poll(TimeSpan.FromMilliseconds(20), SelectMode.SelectRead))
                continue;
            Try(() =>
            {
                // Another thread may have accepted the connection first.
                using var socket = listener.Accept();
                socket.Blocking = true;
                socket.ReceiveTimeout = socket.SendTimeout = ShortTimeoutMs;
                using var stream = new NetworkStream(socket);
                act(stream, socket);
            });
        }
    }

    private static void Try(Action act)
    {
        try
        {
            act();
        }
        catch (Exception error)
            when (error is IOException or SocketException or System.Security.Authentication.AuthenticationException
                or InvalidOperationException)
        {
            // The other end misbehaves too.
        }
    }

    private static void WaitUntil(ImmutableArray<string>.Builder faults, string what, Func<bool> holds)
    {
        if (!Poll.TryUntil(() => holds() || Pause(), TestTimeout))
            faults.Add($"not so after {TestTimeout.TotalSeconds} s: {what}");
    }

    private static bool Pause()
    {
        Thread.Sleep(20);
        return false;
    }

    private static FrontendSettings Frontend(string mode, TestCa authority)
    {
        var isHttp = mode.StartsWith("http", StringComparison.Ordinal);
        var timeouts = new TrafficTimeouts(TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(70));
        return new FrontendSettings(mode, [TestPorts.NextEndpoint()], isHttp ? "http" : "tcp", 1000, timeouts)
        {
            Http = isHttp
                ? new HttpSettings { RequestTimeout = TimeSpan.FromMilliseconds(60), KeepAliveTimeout = TimeSpan.FromMilliseconds(60) }
                : null,
            Tls = mode.EndsWith("tls", StringComparison.Ordinal) ? Bind(authority) : null,
        };
    }

    private static TlsBindSettings Bind(TestCa authority)
    {
        var issued = authority.Issue("localhost");
        return new TlsBindSettings(
            [new TlsCertificate(issued.Certificate, issued.Key, ["localhost"], "soak")], [], TlsVersion.Tls12, null, false);
    }

    private static SslClientAuthenticationOptions Trusting(X509Certificate2 authority) => new()
    {
        TargetHost = "localhost",
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { authority },
        },
    };

    /// <summary>Returns null if the connection was accepted and reset before this thread resumed.</summary>
    private static Socket? TryConnect(IPEndPoint endpoint)
    {
        try
        {
            return Connect(endpoint);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionReset)
        {
            return null;
        }
    }

    private static Socket Connect(IPEndPoint endpoint)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Connect(endpoint);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        // Set after connecting, because the send timeout also applies to connect.
        socket.ReceiveTimeout = socket.SendTimeout = ShortTimeoutMs;
        return socket;
    }

    private static Socket Listener()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen(1024);
        return socket;
    }

    private static Thread Start(Action run)
    {
        var thread = new Thread(() => run()) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
