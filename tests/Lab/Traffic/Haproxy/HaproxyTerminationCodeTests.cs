using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Lab.Tests.Traffic.Haproxy;

/// <summary>
/// Covers the rows of "Termination codes" in docs/operations/troubleshooting.md for mode http. Our log lines must match those of Debian's
/// HAProxy.
/// </summary>
public sealed class HaproxyTerminationCodeTests : IClassFixture<HaproxyComparisonFixture>
{
    private const string HalfAnUpload = "POST /hold HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf";

    private static readonly TerminationCase[] Cases =
    [
        new("SH", "plain", session => session.SendGet("/reset")),
        new("SD", "plain", session =>
        {
            session.ReceiveHalfResponse("/begin");
            Abort(session.NextServerSocket());
        }),
        new("sH", "quick", session => session.SendGet("/hold")),
        new("sD", "quick", session => session.ReceiveHalfResponse("/begin")),
        new("PH", "plain", session => session.SendGet("/garbage")),
        new("PD", "plain", session =>
        {
            session.ReceiveHalfResponse("/chunk");
            session.NextServerSocket().Send("xyz\r\n"u8);
        }) { Differs = "2.6.12 says SD, its manual PD" },
        new("--", "moved", session => session.SendGet("/")),
        new("sC", "hole", session => session.SendGet("/")),
        new("sQ", "full", session =>
        {
            session.OccupyServerSlot();
            session.SendGet("/");
        }),
        new("CQ", "wait", session =>
        {
            session.WaitInQueue();
            Abort(session.Client);
        }),
        new("KH", "plain", session =>
        {
            session.Send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n");
            session.NextServerSocket();
            session.Kill();
        }) { Differs = "it answers 502 where we reset the connection" },
        new("KD", "plain", session =>
        {
            session.ReceiveHalfResponse("/begin");
            session.Kill();
        }),
        new("DH", "wait", session =>
        {
            session.Send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n");
            session.NextServerSocket();
            session.MarkServerDown();
        }) { Differs = "it answers 502 where we reset the connection" },
        new("DD", "wait", session =>
        {
            session.ReceiveHalfResponse("/begin");
            session.MarkServerDown();
        }),
        new("CR", "plain", session =>
        {
            session.Send("GET / HTTP/1.1\r\nHos");
            session.Client.Shutdown(SocketShutdown.Send);
        }),
        new("cR", "hasty", session => session.Send("GET / HTTP/1.1\r\nHos")),
        new("CH", "plain", session =>
        {
            session.Send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n");
            session.NextServerSocket();
            Abort(session.Client);
        }) { Differs = "2.6.12 says CD, its manual CH" },
        new("CD", "plain", session =>
        {
            session.ReceiveHalfResponse("/begin");
            Abort(session.Client);
        }),
        new("CD", "plain", session =>
        {
            session.Send(HalfAnUpload);
            session.NextServerSocket();
            Abort(session.Client);
        }),
        new("cH", "hasty", session => session.Send(HalfAnUpload))
        {
            Differs = "2.6.12 waits for the server's timeout and says sH, its manual cH",
        },
        new("cD", "hasty", session => session.Send("GET /endless HTTP/1.1\r\nHost: a\r\n\r\n")),
    ];

    private readonly HaproxyComparisonFixture _fixture;

    public HaproxyTerminationCodeTests(HaproxyComparisonFixture fixture) => (_fixture = fixture).Start();

    public static TheoryData<int, string> Rows
    {
        get
        {
            var rows = new TheoryData<int, string>();
            for (var i = 0; i < Cases.Length; i++)
                rows.Add(i, $"{Cases[i].Code} {Cases[i].Frontend}");
            return rows;
        }
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public void Termination_code_matches_haproxy_except_for_known_differences(int number, string name)
    {
        var row = Cases[number];
        string[] lines = [.. new[] { true, false }.Select(ours =>
        {
            using var session = new SessionDriver(_fixture, ours, row.Frontend);
            row.Happens(session);
            return session.LogLine();
        })];

        var same = Comparable(lines[0]) == Comparable(lines[1]);
        Assert.True(same == row.Differs is null, $"{name} {row.Differs}\nours   {lines[0]}\ntheirs {lines[1]}");
        Assert.Contains($" - - {row.Code}-- ", lines[0]);
    }

    // client:port [date] frontend backend/server timers status bytes cookies termination counts queues "…". Session counts are not compared
    // because they depend on how quickly other sessions ended.
    private static string Comparable(string line)
    {
        var words = line.Split(' ');
        var timers = string.Join('/', words[4].Split('/').Select(time => time == "-1" ? time : "n"));
        return string.Join(' ', [words[2], words[3], timers, words[5], words[9], words[10].Split('/')[4], .. words[11..]]);
    }

    private static void Abort(Socket socket)
    {
        socket.LingerState = new LingerOption(true, 0);
        socket.Dispose();
    }

    /// <summary>One way in which a session can end.</summary>
    /// <param name="Code">Our termination code.</param>
    private sealed record TerminationCase(string Code, string Frontend, Action<SessionDriver> Happens)
    {
        /// <summary>How HAProxy differs, or null if it does not.</summary>
        public string? Differs { get; init; }
    }

    /// <summary>
    /// Drives the client whose log line is checked against one of the two proxies, and any other sockets that the case needs.
    /// </summary>
    private sealed class SessionDriver : IDisposable
    {
        private readonly HaproxyComparisonFixture _fixture;
        private readonly bool _ours;
        private readonly string _frontend;
        private readonly List<Socket> _sockets = [];
        private readonly int _port;
        private Socket? _other;

        public SessionDriver(HaproxyComparisonFixture fixture, bool ours, string frontend)
        {
            (_fixture, _ours, _frontend) = (fixture, ours, frontend);
            Client = Connect();
            _port = ((IPEndPoint)Client.LocalEndPoint!).Port;
        }

        public Socket Client { get; }

        public void Send(string text) => Client.Send(Encoding.ASCII.GetBytes(text));

        public void SendGet(string path) => Send($"GET {path} HTTP/1.1\r\nHost: a\r\n\r\n");

        /// <summary>Sends a request and receives half of the response.</summary>
        public void ReceiveHalfResponse(string path)
        {
            SendGet(path);
            var received = "";
            var bytes = new byte[1000];
            while (!received.Contains("half", StringComparison.Ordinal) && Client.Receive(bytes) is var got and > 0)
                received += Encoding.ASCII.GetString(bytes, 0, got);
        }

        /// <summary>Returns the server-side socket of the oldest request that the server holds.</summary>
        public Socket NextServerSocket()
        {
            var server = _fixture.NextHeld();
            _sockets.Add(server);
            return server;
        }

        /// <summary>Occupies the server's only connection slot with another client.</summary>
        public void OccupyServerSlot()
        {
            _other = Connect();
            _other.Send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n"u8);
            NextServerSocket();
        }

        public void WaitInQueue()
        {
            OccupyServerSlot();
            SendGet("/");
            _fixture.AwaitQueue(_ours, _frontend, 1);
        }

        public void Kill() => _fixture.Kill(_ours, _port);

        public void MarkServerDown() => _fixture.MarkDown(_ours, _frontend);

        public string LogLine()
        {
            var line = _fixture.LogLine(_ours, _port);
            if (_other is not null)
            {
                // Free the slot for the next case, and consume the log line so that a later client on the same port does not get it.
                var port = ((IPEndPoint)_other.LocalEndPoint!).Port;
                Abort(_other);
                _fixture.LogLine(_ours, port);
            }

            return line;
        }

        public void Dispose()
        {
            Client.Dispose();
            _sockets.ForEach(socket => socket.Dispose());
            // Close connections still held by the server, so that the next case does not get them.
            while (_fixture.TryNextHeld() is { } held)
                held.Dispose();
        }

        private Socket Connect()
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
            {
                ReceiveTimeout = (int)HaproxyComparisonFixture.WaitTimeout.TotalMilliseconds,
            };
            _sockets.Add(socket);
            socket.Connect(_fixture.EndpointOf(_ours, _frontend));
            return socket;
        }
    }
}
