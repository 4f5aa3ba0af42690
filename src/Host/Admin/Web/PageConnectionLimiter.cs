using System.Net;
using HaActors.Actors.Admin;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// Limits connections to the status pages. At the total limit, a new connection evicts the connection that has been idle longest. If the
/// client's address has reached the per-address limit, the evicted connection is one from that same address. An attacker therefore cannot
/// lock out a monitoring system, whether from one machine or from many. Thread-safe.
/// </summary>
internal sealed class PageConnectionLimiter(EventTally tally)
{
    /// <summary>The limit per client address. For comparison, a browser uses 6 connections and a monitoring system uses 1 or 2.</summary>
    public const int MaxPerAddress = 32;

    public const int MaxTotal = 256;

    private readonly Lock _lock = new();

    /// <summary>All connections, least recently active first.</summary>
    private readonly LinkedList<TrackedConnection> _connections = [];
    private readonly Dictionary<string, LinkedListNode<TrackedConnection>> _byConnection = [];

    /// <summary>Serves a connection, or aborts it if no slot is available.</summary>
    public async Task AdmitAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (!TryAdd(connection))
        {
            tally.Increment("pages", "refused", "too many connections");
            connection.Abort();
            return;
        }

        try
        {
            await next(connection);
        }
        finally
        {
            Remove(connection.ConnectionId);
        }
    }

    /// <summary>Protects a connection from eviction while it has a request in progress.</summary>
    public async Task TrackRequestAsync(HttpContext context, RequestDelegate next)
    {
        UpdateRequestCount(context.Connection.Id, +1);
        try
        {
            await next(context);
        }
        finally
        {
            UpdateRequestCount(context.Connection.Id, -1);
        }
    }

    private bool TryAdd(ConnectionContext connection)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        ConnectionContext? evicted = null;
        lock (_lock)
        {
            var isAtAddressLimit = _connections.Count(tracked => tracked.Address.Equals(address)) >= MaxPerAddress;
            if (isAtAddressLimit || _connections.Count >= MaxTotal)
            {
                evicted = _connections.FirstOrDefault(tracked =>
                    tracked.ActiveRequests == 0 && (!isAtAddressLimit || tracked.Address.Equals(address)))?.Connection;
                if (evicted is null)
                    return false;
                RemoveLocked(evicted.ConnectionId);
            }

            _byConnection[connection.ConnectionId] = _connections.AddLast(new TrackedConnection(connection, address));
        }

        if (evicted is not null)
        {
            tally.Increment("pages", "ended", "silent while others came");
            evicted.Abort();
        }

        return true;
    }

    private void UpdateRequestCount(string connection, int requests)
    {
        lock (_lock)
        {
            if (!_byConnection.TryGetValue(connection, out var tracked))
                return;
            tracked.Value.ActiveRequests += requests;
            _connections.Remove(tracked);
            _connections.AddLast(tracked);
        }
    }

    private void Remove(string connection)
    {
        lock (_lock)
            RemoveLocked(connection);
    }

    private void RemoveLocked(string connection)
    {
        if (_byConnection.Remove(connection, out var tracked))
            _connections.Remove(tracked);
    }

    private sealed class TrackedConnection(ConnectionContext connection, IPAddress address)
    {
        public ConnectionContext Connection => connection;

        public IPAddress Address => address;

        /// <summary>Can exceed 1 with HTTP/2.</summary>
        public int ActiveRequests { get; set; }
    }
}
