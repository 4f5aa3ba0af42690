using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Backends;

/// <summary>The server connections of one loop. Used by one thread.</summary>
internal sealed class BackendLoopState(EventLoop loop) : IDisposable
{
    private readonly int _maxIdle = loop.Memory.Budget.IdleConnections;
    private readonly MailServerWatch _mailServers = new(loop);

    /// <summary>Connects to Unix sockets for a sandboxed process; null to connect directly.</summary>
    public BrokerClient? Broker { get; init; }

    public BatchPool<ConnectBatch> ConnectBatches { get; } = new(loop, () => new ConnectBatch(loop, loop.Backends.Broker!));

    /// <summary>The active and idle server connections of both modes.</summary>
    public LoopPool<ServerConnection> Connections { get; } = new(loop, MemoryCost.ServerConnection, () => new ServerConnection(loop));

    public LoopPool<Http2ServerConnection> Http2Connections { get; } =
        new(loop, MemoryCost.Multiplexer, () => new Http2ServerConnection(loop));

    /// <summary>The number of idle <see cref="Connections"/>.</summary>
    public int IdleConnections { get; set; }

    /// <summary>
    /// True if another idle connection may be kept. Their number is limited so that they do not use up the file descriptors that clients
    /// need.
    /// </summary>
    public bool CanKeepIdle => IdleConnections < _maxIdle;

    /// <summary>Returns a backend of the configuration that is being compiled. Sessions use only the references that it returned.</summary>
    public Func<string, LoopBackend> Get { get; set; } = name => new LoopBackend(loop, name);

    public UserRouter Users { get; } = new();

    /// <summary>A backend without a name or servers.</summary>
    public LoopBackend None { get; } = new(loop, "");

    /// <summary>
    /// Starts or stops short keepalives on the connections to a backend's servers. They end the sessions of a dead host, and leave those of
    /// a server that is only slow or no longer listens.
    /// </summary>
    public void WatchUnresponsiveServers(KeepAliveChange change)
    {
        var failed = change.Failed.ToHashSet();
        var returned = change.Returned.ToHashSet();
        foreach (var connection in Connections.All)
        {
            if (connection.Fd < 0 || connection.IsStream || connection.Server.Backend.Name != change.Backend)
                continue;
            var settings = connection.Server.Backend.Settings;
            if (failed.Contains(connection.Server.Name))
            {
                Sockets.StartShortKeepAlive(connection.Fd);
                if (settings.Balance == BalanceAlgorithm.User)
                    _mailServers.Add(connection);
            }
            else if (returned.Contains(connection.Server.Name))
            {
                Sockets.StopShortKeepAlive(connection.Fd, settings.Balancing.TcpKeepAlive);
                connection.IsWatched = false;
            }
        }
    }

    public void Dispose()
    {
        foreach (var connection in Connections.All)
            connection.Close();
        ConnectBatches.Dispose();
    }
}

internal static class BackendLoopExtensions
{
    extension(EventLoop loop)
    {
        public BackendLoopState Backends => loop.Layers.Get<BackendLoopState>();
    }
}
