using HaActors.Net.Model;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Proxy.Backends;

/// <summary>
/// Selects an existing server connection for a client's next request in mode http: either the client's private connection or one from the
/// idle pool. Used only on the loop's thread.
/// </summary>
internal sealed class ConnectionReuse
{
    private ServerConnection? _private;     // kept for this client's next request

    /// <summary>True if the request may safely be sent twice.</summary>
    public bool IsRepeatable { get; set; }

    /// <summary>True for the client's first request.</summary>
    public bool IsFirst { get; set; }

    /// <summary>
    /// Returns the server of this backend to which connection-based authentication (NTLM, Negotiate) has pinned the client, or null.
    /// </summary>
    public LoopServer? GetPinnedServer(LoopBackend backend) =>
        _private is { PinsClient: true, CanReuse: true } own && ReferenceEquals(own.Server.Backend, backend) ? own.Server : null;

    /// <summary>
    /// Returns a reusable connection to the server, or null. Closes the client's private connection if it leads to another server.
    /// </summary>
    public ServerConnection? TryAcquire(LoopServer server, Exchange user)
    {
        if (_private is { } own)
        {
            _private = null;
            // Do not reuse the connection if the server now expects a PROXY header or source address that it was opened without.
            if (own.CanReuse && ReferenceEquals(own.Server, server) && (own.PinsClient || server.IsPrivate)
                && AttachAndCheckIdle(own, user))
            {
                return own;
            }
            own.Close();
        }

        var pool = server.Backend.Settings.Http;
        if (server.UsesHttp2)
            return pool.ServerClose || server.IsPrivate ? null : server.OpenStream(user);
        if (pool.ServerClose || server.IsPrivate || (IsFirst && !IsRepeatable && pool.Reuse != HttpReuse.Always))
            return null;
        while (server.Idle.TakeNewest() is { } idle)
        {
            if (AttachAndCheckIdle(idle, user))
                return idle;
            idle.Close();
        }

        return null;
    }

    /// <summary>Keeps a connection whose response is complete, if it can carry another request.</summary>
    /// <param name="clientKeepAlive">True if the client may send another request.</param>
    public void Return(ServerConnection connection, bool clientKeepAlive)
    {
        if (!connection.IsPrivate)
            connection.Release();
        else if (clientKeepAlive && connection.TryKeepForClient())
            _private = connection;
        else
            connection.Close();
    }

    /// <summary>Closes the client's private connection, because the server has closed it or the session has ended.</summary>
    public void ClosePrivateConnection()
    {
        _private?.Close();
        _private = null;
    }

    // Checks that the connection is still idle. This costs a system call, so it is done only for a request that cannot be resent.
    private bool AttachAndCheckIdle(ServerConnection connection, Exchange user)
    {
        connection.AssignTo(user);
        return IsRepeatable || Sockets.IsIdle(connection.Fd);
    }
}
