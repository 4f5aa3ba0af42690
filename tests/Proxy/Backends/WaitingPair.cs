using System.Net.Sockets;
using HaActors.Net.Model;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>A TCP fixture in which one client holds the server's only slot and a second client is queued for it.</summary>
internal sealed class WaitingPair : IDisposable
{
    /// <param name="queueTimeout">The queue timeout; null for <see cref="TestTimeout"/>.</param>
    public WaitingPair(int logs = 0, TimeSpan? queueTimeout = null)
    {
        Plane = new ProxyFixture(loops: 1, logSampling: logs);
        Listener = Plane.Listen();
        Pool = Pool(1, Listener) with { Balancing = new() { QueueTimeout = queueTimeout ?? TestTimeout } };
        Plane.Plane.ReplacePool(Pool);
        First = Plane.Connect();
        Server = Accept(Listener);
        Second = Plane.Connect();
        if (queueTimeout is null)
            WaitUntil(() => Waiting == 1, "the second to wait");
    }

    public ProxyFixture Plane { get; }

    public ServerPool Pool { get; }

    public Socket Listener { get; }

    public Socket First { get; }

    /// <summary>The server side of the first client's connection.</summary>
    public Socket Server { get; }

    public Socket Second { get; }

    public long Waiting => Plane.Plane.ReadCounters().Backends.Single().Waiting;

    public void Dispose()
    {
        Plane.Dispose();
        First.Dispose();
        Server.Dispose();
        Second.Dispose();
    }
}
