using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Scheduling;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>
/// An HTTP/2 client whose connection window is used up, in virtual time. It opens the window for one turn at a time, so the order of the
/// frames does not depend on timing. The streams are named a, b, c and so on.
/// </summary>
internal sealed class NarrowLink : IDisposable
{
    private const int InitialWindow = 65_535, FirstId = 3;

    private readonly bool _isLocal;
    private int _nextId = 1;

    /// <param name="isLocal">True if every response is 2 MB from memory. Otherwise a server sends two turns' worth.</param>
    public NarrowLink(bool isLocal = false, bool followsPriorities = true, bool isTrusted = false)
    {
        _isLocal = isLocal;
        Plane = new HttpProxyFixture(new() { FollowsPriorities = followsPriorities, Rules = isLocal ? [Return(2 << 20)] : [] });
        var lists = ClientLists.None with { TrustedProxies = isTrusted ? [IPNetwork.Parse("127.0.0.0/8")] : [] };
        var configuration = new ProxyConfiguration([Plane.Frontend], [], lists);
        Plane.Plane.Apply(configuration with { Pools = configuration.Pools.SetItem("app", Plane.Pool) });
        Clock = new LoopClock(Plane.Plane);
        Client = new Http2TestPeer(Plane.Connect(), (Http2Setting.InitialWindowSize, int.MaxValue));
        Get(null, InitialWindow + 1);
        Client.ReadBody(1, InitialWindow);
        Client.Reset(1, Http2Error.Cancel);
    }

    public HttpProxyFixture Plane { get; }

    public LoopClock Clock { get; }

    public Http2TestPeer Client { get; }

    public static HttpRule Return(int length) =>
        new(null, new ReturnAction(200, "text/plain", "") { Content = [.. Encoding.ASCII.GetBytes(new string('x', length))] });

    /// <summary>Sends a request, and returns when its response body waits in the proxy.</summary>
    public void Get(string? priority, int length = 2 * SendQueue.TurnSize)
    {
        Client.SendRequest(TakeId(), isEnd: true, priority is null ? [] : [$"priority={priority}"]);
        if (!_isLocal)
            Plane.Accept().SendText($"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{new string('x', length)}");
        Assert.StartsWith("HEADERS ", Client.Next());
    }

    /// <summary>Like <see cref="Get"/>, for three turns' worth of a media type.</summary>
    public void GetAs(string type, params string[] fields) =>
        Open($"200 OK\r\nConnection: close\r\nContent-Type: {type}\r\nContent-Length: {3 * SendQueue.TurnSize}", fields)
            .SendText(new string('x', 3 * SendQueue.TurnSize));

    /// <summary>Sends a request whose server sends only a head. Returns that server.</summary>
    public Socket Open(string head, params string[] fields)
    {
        Client.SendRequest(TakeId(), isEnd: !fields.Contains(":method=CONNECT"), fields);
        var server = Plane.Accept();
        server.SendText($"HTTP/1.1 {head}\r\n\r\n");
        Assert.Contains(":status=200", Client.Next());
        return server;
    }

    public void Update(char stream, string priority)
    {
        var id = (uint)(FirstId + (2 * (stream - 'a')));
        Client.Send(FrameType.PriorityUpdate, 0, 0, [.. Http2TestPeer.Number(id), .. Encoding.ASCII.GetBytes(priority)]);
    }

    /// <summary>Returns the streams that got the next turns.</summary>
    public string TakeTurns(int count)
    {
        Clock.Advance(LoopClock.TickMilliseconds);
        return string.Concat(Enumerable.Range(0, count).Select(_ => TakeTurn()));
    }

    public void Dispose() => Plane.Dispose();

    private int TakeId() => (_nextId += 2) - 2;

    private char TakeTurn()
    {
        Client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(SendQueue.TurnSize));
        HashSet<int> streams = [];
        for (var left = SendQueue.TurnSize; left > 0;)
        {
            var words = Client.Next().Split(' ');
            Assert.Equal("DATA", words[0]);
            if (words[^1] == "end")
                continue;
            streams.Add(int.Parse(words[1], CultureInfo.InvariantCulture));
            left -= words[^1].Length;
        }

        return (char)('a' + ((Assert.Single(streams) - FirstId) / 2));
    }
}
