using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Tests.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Haproxy;

/// <summary>Runs our data plane and Debian's HAProxy with the same settings and servers, and collects the logs of both.</summary>
public sealed class HaproxyComparisonFixture : IDisposable
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private const string OwnFormat = "%ci:%cp %HM|%HU|%HP|%HQ|%HV|%ST|%f|%ft|%b|%s|%si:%sp|%ts|%tsc|%ac/%rc|%sq/%bq %hr %hs 100%% %{+Q}r";

    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(20);

    /// <summary>For timeouts that are meant to expire. It is still long enough for a response on a busy machine.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    private readonly PathDrivenServer _server = new();
    private readonly IPEndPoint _closedEndpoint = TestPorts.NextEndpoint();
    private readonly Lines _ours = new();
    private readonly Lines _theirs = new();
    private readonly Dictionary<string, (IPEndPoint Ours, IPEndPoint Theirs)> _endpoints = [];
    private readonly Socket _syslog = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Socket _full = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _holder = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private RealService? _haproxy;
    private SessionLog? _log;
    private DataPlane? _plane;

    public DataPlane Plane => _plane!;

    /// <summary>Returns the server-side socket of the oldest request that the server holds for the test.</summary>
    public Socket NextHeld() =>
        _server.Held.TryTake(out var held, WaitTimeout) ? held : throw new TimeoutException("no request came to the server");

    /// <summary>Like <see cref="NextHeld"/>, but returns null immediately if there is none.</summary>
    public Socket? TryNextHeld() => _server.Held.TryTake(out var held) ? held : null;

    /// <summary>Starts both proxies on the first call. Skips the test if HAProxy is not installed.</summary>
    public void Start()
    {
        if (_haproxy is not null)
            return;
        _haproxy = RealService.Prepare("/usr/sbin/haproxy", "haproxy");
        _full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        // A backlog of 0 holds one connection; the kernel ignores further handshakes.
        _full.Listen(0);
        _holder.Connect(_full.LocalEndPoint!);
        _syslog.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        new Thread(Listen) { IsBackground = true }.Start();
        _log = new SessionLog(new Sink(_ours));
        _plane = new DataPlane(1, _log);
        foreach (var name in new[] { "www", "down", "plain", "quick", "hasty", "hole", "full", "wait", "moved", "own" })
            _endpoints[name] = (TestPorts.NextEndpoint(), TestPorts.NextEndpoint());
        StartDataPlane();
        StartHaproxy();
    }

    public IPEndPoint EndpointOf(bool ours, string frontend) => ours ? _endpoints[frontend].Ours : _endpoints[frontend].Theirs;

    /// <summary>Returns the log line of a client's request, which must be the only request on its connection.</summary>
    public string LogLine(bool ours, int clientPort) => (ours ? _ours : _theirs).WaitForLine(clientPort);

    /// <summary>Kills a client's session as an operator would.</summary>
    public void Kill(bool ours, int clientPort)
    {
        if (ours)
        {
            var id = Plane.ListSessions(new SessionFilter(), 1000).Single(session => session.Client.Port == clientPort).Id;
            Assert.Equal(1, Plane.KillSessions(new SessionFilter(Id: id)));
            return;
        }

        var session = SendHaproxyCommand("show sess")
            .Split('\n')
            .Single(line => line.Contains($" src=127.0.0.1:{clientPort} ", StringComparison.Ordinal));
        SendHaproxyCommand($"shutdown session {session.Split(':')[0]}");
    }

    /// <summary>Marks a backend's server down, which shuts down its sessions, and then up again.</summary>
    public void MarkDown(bool ours, string backend)
    {
        if (ours)
        {
            Plane.KillSessions(new SessionFilter(Backend: backend, Server: "s1"), SessionOutcome.ServerDown);
            return;
        }

        SendHaproxyCommand($"set server {backend}/s1 state maint");
        SendHaproxyCommand($"set server {backend}/s1 state ready");
    }

    /// <summary>Waits until a backend's queue has the given length.</summary>
    public void AwaitQueue(bool ours, string backend, int waiting) => Poll.Until(
        () =>
            waiting
            == (ours
                ? Plane.ReadCounters().Backends.Single(each => each.Backend == backend).Waiting
                : Column($"{backend},BACKEND", "qcur")),
        WaitTimeout,
        () => $"{waiting} waiting in {backend}");

    /// <summary>Sends a command to HAProxy's admin socket and returns the reply.</summary>
    public string SendHaproxyCommand(string command)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        {
            ReceiveTimeout = (int)WaitTimeout.TotalMilliseconds,
        };
        socket.Connect(new UnixDomainSocketEndPoint(StatsSocket));
        socket.Send(Encoding.ASCII.GetBytes(command + "\n"));
        return ReadToEnd(socket);
    }

    /// <summary>Reads until the connection is closed or reset.</summary>
    public static string ReadToEnd(Socket socket)
    {
        var response = new StringBuilder();
        var bytes = new byte[65536];
        try
        {
            while (socket.Receive(bytes) is var got and > 0)
                response.Append(Encoding.Latin1.GetString(bytes, 0, got));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            // The way the connection ends is not compared here.
        }

        return response.ToString();
    }

    /// <summary>The settings of our frontend www, as the actors would see them.</summary>
    public FrontendSettings Www => Frontend("www", "app", LongTimeout) with
    {
        Http = new HttpSettings
        {
            RequestCaptures = [new HeaderCapture("Host", 32), new HeaderCapture("User-Agent", 8)],
            ResponseCaptures = [new HeaderCapture("Server", 32)],
            Rules =
            [
                new HttpRule(PathIs("/denied"), new DenyAction(403)),
                new HttpRule(PathIs("/returned"), new ReturnAction(200, "text/plain", "hi")),
            ],
        },
    };

    public IPEndPoint Server => _server.Endpoint;

    public void Dispose()
    {
        _plane?.Dispose();
        _log?.Dispose();
        _server.Dispose();
        _haproxy?.Dispose();
        _syslog.Dispose();
        _full.Dispose();
        _holder.Dispose();
    }

    private string StatsSocket => Path.Combine(_haproxy!.Folder, "stats");

    private void StartDataPlane()
    {
        PoolServer s1 = new("s1", Server, 100);
        Plane.ReplacePool(Pool("app", s1) with { Http = new HttpPoolSettings { Cookie = new CookieSettings("SRV") } });
        Plane.ReplacePool(Pool("plain", s1));
        Plane.ReplacePool(Pool("quick", s1));
        Plane.ReplacePool(Pool("dead", new PoolServer("s1", _closedEndpoint, 100)));
        Plane.ReplacePool(Pool("hole", new PoolServer("s1", (IPEndPoint)_full.LocalEndPoint!, 100)));
        Plane.ReplacePool(
            Pool("full", s1 with { MaxConnections = 1 }) with { Balancing = new() { Retries = 0, QueueTimeout = ShortTimeout } });
        Plane.ReplacePool(
            Pool("wait", s1 with { MaxConnections = 1 }) with { Balancing = new() { Retries = 0, QueueTimeout = LongTimeout } });
        Plane.ReplacePool(Pool("moved", new PoolServer("gone", _closedEndpoint, 100), s1) with { Balancing = new() { Retries = 3 } });
        Plane.OpenFrontend(Www);
        Plane.OpenFrontend(Frontend("down", "dead", LongTimeout));
        Plane.OpenFrontend(
            Frontend("quick", "quick", LongTimeout) with { Timeouts = new TrafficTimeouts(LongTimeout, LongTimeout, ShortTimeout) });
        Plane.OpenFrontend(Frontend("hasty", "quick", ShortTimeout));
        Plane.OpenFrontend(Frontend("hole", "hole", ShortTimeout));
        Plane.OpenFrontend(Frontend("own", "plain", LongTimeout) with { LogFormat = OwnFormat });
        foreach (var name in new[] { "plain", "full", "wait", "moved" })
            Plane.OpenFrontend(Frontend(name, name, LongTimeout));
    }

    private FrontendSettings Frontend(string name, string backend, TimeSpan limit) =>
        new(name, [_endpoints[name].Ours], backend, 1000, new TrafficTimeouts(limit, limit, limit))
        {
            Http = new HttpSettings { RequestTimeout = limit, KeepAliveTimeout = limit },
        };

    private static ServerPool Pool(string name, params PoolServer[] servers) =>
        new(name, BalanceAlgorithm.RoundRobin, [.. servers]) { Balancing = new() { Retries = 0 } };

    private static HttpCondition PathIs(string path) => new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Exact, [path], false);

    private void StartHaproxy()
    {
        string Bind(string name) => $"bind {_endpoints[name].Theirs}";
        var file = _haproxy!.Write("haproxy.cfg", $$"""
            global
                log 127.0.0.1:{{((IPEndPoint)_syslog.LocalEndPoint!).Port}} format raw local0
                stats socket {{StatsSocket}} mode 600 level admin
                nbthread 1
            defaults
                mode http
                log global
                option httplog
                option dontlognull
                timeout connect 20s
                timeout client 20s
                timeout server 20s
                retries 0
            frontend www
                {{Bind("www")}}
                capture request header Host len 32
                capture request header User-Agent len 8
                capture response header Server len 32
                http-request deny if { path /denied }
                http-request return status 200 content-type text/plain string hi if { path /returned }
                default_backend app
            backend app
                cookie SRV insert
                server s1 {{Server}} cookie s1
            frontend down
                {{Bind("down")}}
                default_backend dead
            backend dead
                server s1 {{_closedEndpoint}}
            defaults
                mode http
                log global
                option httplog
                option dontlognull
                option abortonclose
                timeout connect 20s
                timeout client 20s
                timeout server 20s
                retries 0
            frontend plain
                {{Bind("plain")}}
                default_backend plain
            backend plain
                server s1 {{Server}}
            frontend own
                {{Bind("own")}}
                log-format "{{OwnFormat}}"
                default_backend plain
            frontend hasty
                {{Bind("hasty")}}
                timeout client 1s
                timeout http-request 1s
                default_backend quick
            frontend quick
                {{Bind("quick")}}
                default_backend quick
            backend quick
                timeout server 1s
                server s1 {{Server}}
            frontend hole
                {{Bind("hole")}}
                default_backend hole
            backend hole
                timeout connect 1s
                server s1 {{_full.LocalEndPoint}}
            frontend full
                {{Bind("full")}}
                default_backend full
            backend full
                timeout queue 1s
                server s1 {{Server}} maxconn 1
            frontend wait
                {{Bind("wait")}}
                default_backend wait
            backend wait
                timeout queue 20s
                server s1 {{Server}} maxconn 1 on-marked-down shutdown-sessions
            frontend moved
                {{Bind("moved")}}
                default_backend moved
            backend moved
                retries 3
                option redispatch 1
                server gone {{_closedEndpoint}}
                server s1 {{Server}}

            """);
        int[] ports = [.. _endpoints.Values.Select(each => each.Theirs.Port)];
        _haproxy.Start(ports, "haproxy", "-db", "-f", file);
        // The readiness check opened a connection, which is counted until HAProxy has closed its side.
        Poll.Until(() => !AnyConnection(ports), WaitTimeout, "HAProxy is at rest");
    }

    private static bool AnyConnection(int[] ports) =>
        IPGlobalProperties.GetIPGlobalProperties()
            .GetActiveTcpConnections()
            .Any(connection => ports.Contains(connection.LocalEndPoint.Port));

    private int Column(string row, string column)
    {
        var lines = SendHaproxyCommand("show stat").Split('\n');
        var at = Array.IndexOf(lines[0].TrimStart('#', ' ').Split(','), column);
        return int.Parse(
            lines.Single(line => line.StartsWith(row + ",", StringComparison.Ordinal)).Split(',')[at], CultureInfo.InvariantCulture);
    }

    private void Listen()
    {
        var line = new byte[4096];
        try
        {
            while (true)
                _theirs.Add(Encoding.Latin1.GetString(line, 0, _syslog.Receive(line)).TrimEnd('\n'));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The tests are over.
        }
    }

    /// <summary>Log lines, indexed by the client port at their start.</summary>
    private sealed class Lines
    {
        private readonly ConcurrentDictionary<int, string> _byPort = [];

        public void Add(string line)
        {
            var words = line.Split(' ')[0].Split(':');
            if (words.Length == 2 && int.TryParse(words[1], CultureInfo.InvariantCulture, out var port))
                _byPort[port] = line;
        }

        public string WaitForLine(int port)
        {
            string? line = null;
            Poll.Until(
                () => _byPort.TryRemove(port, out line), WaitTimeout, () => $"no line about the client of port {port}");
            return line!;
        }
    }

    private sealed class Sink(Lines lines) : ILogSink
    {
        public int Write(ReadOnlySpan<byte> line)
        {
            lines.Add(Encoding.Latin1.GetString(line));
            return 0;
        }

        public int Flush() => 0;

        public void Dispose()
        {
        }
    }
}
