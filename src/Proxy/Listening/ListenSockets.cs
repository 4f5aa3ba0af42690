using System.Collections.Immutable;
using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Proxy.Listening;

/// <summary>Opens the listening sockets of a bind. Runs on the caller's thread, so that a failure reaches the caller.</summary>
internal static class ListenSockets
{
    // With deferred accept, the kernel delivers a connection after this many seconds even if the client has sent no data, so that the
    // session's timeouts start.
    private const int DeferSeconds = 3;

    /// <summary>Opens one socket per loop for an endpoint. The kernel distributes new connections among them by hash.</summary>
    /// <param name="isOwn">True if this process already listens on the port, on the same address or the wildcard.</param>
    /// <param name="owner">The user ID of the sockets, unless they have a sibling.</param>
    /// <param name="sibling">A listener of this process on the same port. Only sockets with its owner can share the port.</param>
    /// <exception cref="ListenException">The endpoint cannot be bound. No socket is left open.</exception>
    public static ImmutableArray<int> Open(
        FrontendSettings frontend, IPEndPoint endpoint, int loops, bool isOwn, uint owner = ListenerOwner.Unchanged, int? sibling = null)
    {
        owner = (sibling is { } other ? ListenerOwner.Of(other) : null) ?? owner;
        var name = new SocketName(endpoint);
        var sockets = new List<int>(loops);
        var errno = isOwn ? 0 : CheckPortIsFree(name);
        while (errno == 0 && sockets.Count < loops)
        {
            errno = TryOpen(name, owner, listens: true, out var socket);
            if (errno != 0)
                break;
            sockets.Add(socket);
            ApplySettings(socket, frontend);
            // In HTTP the client sends first and the response follows immediately, so delay the ACK and let the response carry it (HAProxy:
            // tcp-smart-accept).
            if (frontend is { Http: not null, AcceptProxy: false })
                Sockets.DelayAcks(socket);
        }

        if (errno == 0)
            return [.. sockets];
        FileDescriptor.CloseAll(sockets);
        throw new ListenException($"ha.frontends.{frontend.Name}.bind = {FormatEndpoint(endpoint)}: {DescribeErrno(errno)}", errno);
    }

    /// <summary>Changes the user ID of open listeners, if permitted.</summary>
    public static void SetOwner(IEnumerable<Bind> binds, Func<IPEndPoint, uint> ownerOf)
    {
        var changed = binds.Where(bind => bind.Sockets.All(socket => ListenerOwner.TrySet(socket, ownerOf(bind.Endpoint)))).ToList();

        // The kernel admits the user of a port's latest bind without a check (inet_csk_update_fastreuse).
        foreach (var bind in changed)
        {
            if (TryOpen(new SocketName(bind.Endpoint), ownerOf(bind.Endpoint), listens: false, out var socket) == 0)
                _ = FileDescriptor.Close(socket);
        }
    }

    /// <summary>Returns why an endpoint cannot be bound, or null.</summary>
    public static string? FindBindError(IPEndPoint endpoint) =>
        CheckPortIsFree(new SocketName(endpoint)) is not 0 and var errno ? DescribeErrno(errno) : null;

    /// <summary>Applies the socket options that a reload may change.</summary>
    public static void ApplySettings(int socket, FrontendSettings frontend)
    {
        Sockets.SetDeferAccept(socket, frontend.DeferAccept ? DeferSeconds : 0);
        Sockets.SetKeepAlive(socket, frontend.TcpKeepAlive);
        if (frontend.TcpKeepAlive)
            Sockets.SetKeepAliveTiming(socket, frontend.TcpKeepAliveIdle);
    }

    /// <summary>
    /// Checks that the port is free by binding without SO_REUSEPORT. A bind with that option would succeed on a used port: the proxy could
    /// share the port with another process of the same user and take half of its connections. The check also fails if the proxy itself
    /// already listens on the port.
    /// </summary>
    private static int CheckPortIsFree(in SocketName name)
    {
        var errno = TryOpen(name, owner: null, listens: false, out var probe);
        if (errno == 0)
            _ = FileDescriptor.Close(probe);
        return errno;
    }

    /// <param name="owner">The user whose sockets may share the port; null if none may.</param>
    private static int TryOpen(in SocketName name, uint? owner, bool listens, out int socket)
    {
        socket = owner is { } user ? ListenerOwner.OpenSocket(name.Family, user) : Sockets.Open(name.Family);
        if (socket < 0)
            return Marshal.GetLastSystemError();
        Sockets.SetNoDelay(socket);
        if (Sockets.Bind(socket, name, shared: owner is not null) >= 0 && (!listens || Sockets.Listen(socket) >= 0))
            return 0;
        var errno = Marshal.GetLastSystemError();
        _ = FileDescriptor.Close(socket);
        return errno;
    }

    public static string FormatEndpoint(IPEndPoint endpoint) =>
        endpoint.Address.Equals(IPAddress.Any) ? $"*:{endpoint.Port}" : endpoint.ToString();

    public static string DescribeErrno(int errno) => errno switch
    {
        Errno.AddressInUse => "the port is in use (another program listens on it)",
        Errno.AccessDenied or Errno.NotPermitted =>
            "ports below net.ipv4.ip_unprivileged_port_start need the capability CAP_NET_BIND_SERVICE",
        Errno.FamilyNotSupported => "this machine has no IPv6",
        Errno.AddressNotAvailable => "the address is not available on this machine",
        Errno.TooManyFiles => "the process has no file descriptors left (raise its limit, ulimit -n or LimitNOFILE=)",
        _ => Marshal.GetPInvokeErrorMessage(errno),
    };
}
