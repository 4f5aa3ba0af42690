using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Net.Wire;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Listening;

namespace HaActors.Proxy;

/// <summary>
/// The UDP sockets of a data plane. A datagram goes to the frontend that would get a TCP connection, if that has HTTP/3. Unlike a TCP
/// listener, a socket outlasts its frontend, because the open connections need it. Not thread-safe.
/// </summary>
internal sealed class QuicRegistry(LoopGroup loops, BindTable binds, TicketKeyRing keys)
{
    private readonly Dictionary<IPEndPoint, ImmutableArray<QuicSocket>> _sockets = [];

    /// <summary>Takes a row of a <see cref="QuicSocketGroup"/>. Closes its sockets if it fails.</summary>
    public void Open(IPEndPoint endpoint, uint node, int row, ImmutableArray<int> sockets)
    {
        _sockets.Add(endpoint, [.. sockets.Select((fd, i) => new QuicSocket(fd, endpoint, node, (row * sockets.Length) + i, keys))]);
        try
        {
            loops.Run((loop, _) => FollowListeners(loop));
        }
        catch (InvalidOperationException error)
        {
            Close(endpoint);
            throw new ListenException(error.GetBaseException().Message, Errno.Invalid);
        }
    }

    /// <summary>Opens the missing sockets of a frontend, for a data plane that runs without a node.</summary>
    public void OpenOwn(FrontendSettings frontend)
    {
        foreach (var endpoint in frontend.QuicBinds.Where(bind => bind.FindReceiver(_sockets.Keys) is null))
        {
            using var group = new QuicSocketGroup(endpoint, loops.All.Length, []);
            var sockets = group.OpenRow(0, _sockets.Keys.Any(endpoint.Overlaps));
            group.Steer(node: 0, [0]);
            Open(endpoint, node: 0, row: 0, [.. sockets.Select(socket => FileDescriptor.Duplicate(socket, 0))]);
        }
    }

    /// <summary>Closes the sockets of an endpoint, and any connections that remain.</summary>
    public void Close(IPEndPoint endpoint)
    {
        if (!_sockets.Remove(endpoint, out var sockets))
            return;
        loops.Run((loop, i) =>
        {
            loop.Frontends.Quic.Remove(sockets[i]);
            FollowListeners(loop);
        });
    }

    /// <summary>Call it on a loop whose TCP listeners or their frontends have changed.</summary>
    public void FollowListeners(EventLoop loop)
    {
        foreach (var (endpoint, sockets) in _sockets)
        {
            var received =
                from bind in binds.All
                where endpoint.Covers(bind.Endpoint) && endpoint.Equals(bind.Endpoint.FindReceiver(_sockets.Keys))
                orderby bind.Endpoint.IsOnAllAddresses()
                let frontend = loop.Frontends.FindByListener(bind.Sockets[loop.Index])
                select new QuicBind(bind.Endpoint, frontend is { Settings.Http3: true } ? frontend : null);
            loop.Frontends.Quic.Set(sockets[loop.Index], [.. received]);
        }
    }

    public ImmutableArray<QuicCount> CountConnections()
    {
        var counts = new List<QuicCount>[loops.All.Length];
        loops.Run((loop, i) => counts[i] = loop.Frontends.Quic.CountConnections());
        return [.. counts.SelectMany(each => each)];
    }

    public void CloseConnections(IPAddress local) => loops.Run((loop, _) => loop.Frontends.Quic.CloseConnections(WireAddress.From(local)));
}
