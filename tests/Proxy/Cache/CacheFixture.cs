using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>An HTTP/1 message with a Content-Length or without a body.</summary>
internal sealed record Message(string Head, string Body)
{
    public int Status => int.Parse(Head[9..12], CultureInfo.InvariantCulture);

    public string CacheStatus => this["Cache-Status"]?.Replace("HaActors; ", "") ?? "";

    public string? this[string name] =>
        Regex.Match(Head, $"\r\n{name}: ([^\r]*)", RegexOptions.IgnoreCase) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Returns null if the peer closes first.</summary>
    public static Message? TryRead(Socket socket, bool hasBody = true)
    {
        var head = "";
        for (var one = new byte[1]; !head.EndsWith("\r\n\r\n", StringComparison.Ordinal); head += (char)one[0])
        {
            if (socket.Receive(one) == 0)
                return null;
        }

        var message = new Message(head, "");
        return hasBody && int.TryParse(message["Content-Length"], out var length)
            ? message with { Body = Encoding.Latin1.GetString(socket.ReceiveExactly(length)) }
            : message;
    }

    public static Message Read(Socket socket, bool hasBody = true) => Assert.IsType<Message>(TryRead(socket, hasBody));
}

/// <summary>A backend with a cache and one server, which the test plays. Every request to the server uses a new connection.</summary>
internal sealed class CacheFixture : IDisposable
{
    public const string Fresh = "Cache-Control: max-age=600";

    /// <summary>Headers of a response that expired 10 s before it arrived, so that no test has to wait.</summary>
    public const string Expired = "ETag: \"1\"|Age: 70|Cache-Control: max-age=60";

    private readonly ProxyFixture _proxy;
    private readonly List<Socket> _sockets = [];

    public CacheFixture(CacheSettings? cache = null, HttpSettings? http = null, long? memory = null, bool logs = false)
    {
        _proxy = new ProxyFixture(loops: 2, http: http ?? new HttpSettings(), logSampling: logs ? 1 : 0, memory: memory);
        Listener = _proxy.Listen();
        Pool = ProxyFixture.Pool(0, Listener) with
        {
            Balancing = new() { Retries = 0 },
            Http = new() { Cache = cache ?? new CacheSettings { LockTimeout = TimeSpan.FromHours(1) }, ServerClose = true },
        };
        Use(Pool);
    }

    public Socket Listener { get; }

    public ServerPool Pool { get; }

    public ProxyFixture Proxy => _proxy;

    public DataPlane Plane => _proxy.Plane;

    public BackendCounters Backend => Plane.ReadCounters().Backends.Single();

    public CacheCounters Counters => Backend.Cache!;

    /// <param name="headers">Separated by vertical bars.</param>
    public static string Request(string target = "/", string headers = "", string method = "GET", string host = "a") =>
        $"{method} {target} HTTP/1.1\r\nHost: {host}\r\n{Lines(headers)}\r\n";

    /// <param name="headers">Separated by vertical bars.</param>
    public static string Response(string headers, string body = "one", int status = 200) =>
        $"HTTP/1.1 {status} X\r\n{Lines(headers)}" + (status == 304 ? "\r\n" : $"Content-Length: {body.Length}\r\n\r\n{body}");

    /// <summary>Replaces the pool. Every loop has it when this returns.</summary>
    public void Use(ServerPool pool)
    {
        Plane.ReplacePool(pool);
        Plane.RunOnEveryLoop((_, _) => { });
    }

    /// <summary>Sends a request on a new connection.</summary>
    public Socket Send(string request)
    {
        var client = Keep(_proxy.Connect());
        client.SendText(request);
        return client;
    }

    /// <summary>Waits for the next request at the server.</summary>
    public (Socket Server, Message Request) Accept()
    {
        var server = Keep(ProxyFixture.Accept(Listener));
        return (server, Message.Read(server));
    }

    /// <summary>Completes a request that must reach the server.</summary>
    public Message Forward(string request, string response)
    {
        var client = Send(request);
        Accept().Server.SendText(response);
        return Message.Read(client, hasBody: !request.StartsWith("HEAD", StringComparison.Ordinal));
    }

    /// <summary>Completes a request that must not wait for the server.</summary>
    public Message Get(string target = "/", string headers = "", string host = "a") =>
        Message.Read(Send(Request(target, headers, host: host)));

    /// <summary>Waits until this many requests wait for a response head, at a server or for each other.</summary>
    public void AwaitPending(int count) => ProxyFixture.WaitUntil(
        () => Plane.ListSessions(new SessionFilter(), int.MaxValue)
            .Count(session => session is { Phase: SessionPhase.Response, IsAbandoned: false }) == count,
        $"{count} pending requests");

    public void AssertNoRequest() => Assert.False(Listener.Poll(0, SelectMode.SelectRead), "a request has reached the server");

    /// <summary>Returns the cache's step of a route trace.</summary>
    public string Trace(string request) => Plane.TraceRoute(new RouteQuery("www", IPAddress.Loopback, _proxy.Endpoint, "", request))
        .Single(step => step.Step == "cache").Text;

    public void Dispose()
    {
        _proxy.Dispose();
        _sockets.ForEach(socket => socket.Dispose());
        Plane.PurgeCache(new CachePurge());
        // A loop reports its own charges in steps, so they are left out.
        Assert.Equal(Plane.Loops.Sum(loop => loop.Memory.Reported), Plane.ReadResources().MemoryUsed);
    }

    private static string Lines(string headers) => headers.Length == 0 ? "" : $"{headers.Replace("|", "\r\n")}\r\n";

    private Socket Keep(Socket socket)
    {
        _sockets.Add(socket);
        return socket;
    }
}
