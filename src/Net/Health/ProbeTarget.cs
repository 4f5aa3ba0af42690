using System.Net;
using System.Net.Sockets;
using HaActors.Net.Certificates;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Names;

namespace HaActors.Net.Health;

/// <summary>The endpoint of a probe, which resolves to the same address as traffic does.</summary>
/// <param name="Host">IP address or host name.</param>
/// <param name="Port">1-65535.</param>
/// <param name="SendProxy">The PROXY header to send first.</param>
internal sealed record ProbeTarget(string Host, int Port, ProxyHeader SendProxy, IHostNames Names)
{
    /// <summary>True if a probe tries every address of the host. See <see cref="IHostNames.ListAlternatives"/>.</summary>
    public bool TriesAllAddresses => Lookup.AsSpan().Count('/') == 1;

    /// <summary>The name to resolve through <see cref="Names"/>.</summary>
    public string Lookup { get; init; } = Host;

    /// <summary>Has the renewals of the check's client certificate; null if there are none.</summary>
    public LiveCertificates? Certificates { get; init; }

    /// <summary>The Unix socket to connect to, unless a check or an agent has its own port; null for none.</summary>
    public string? SocketPath { get => Port == 0 ? field : null; init; }

    /// <summary>The detail for a probe that times out before the first lookup of the host completes.</summary>
    public string LookupTimeoutMessage => $"{Host} does not resolve: no answer yet";

    /// <summary>Returns the target for another machine that the same probe queries.</summary>
    public ProbeTarget ForOtherHost(string host, int port) => new(host, port, ProxyHeader.None, Names) { Certificates = Certificates };

    /// <summary>Formats host and port for a request (RFC 9112 section 3.2), with an IPv6 address in brackets.</summary>
    /// <param name="schemePort">The scheme's default port, which is omitted.</param>
    public string FormatAuthority(int schemePort)
    {
        var host = Host.Contains(':') ? $"[{Host}]" : Host;
        return Port == schemePort || SocketPath is not null ? host : $"{host}:{Port}";
    }

    /// <summary>Opens a connection by TCP, or to the Unix socket.</summary>
    /// <exception cref="ProbeFailure">The host has no address.</exception>
    /// <exception cref="SocketException">The connection failed.</exception>
    /// <exception cref="OperationCanceledException">The probe timed out.</exception>
    public Task<Socket> ConnectAsync(CancellationToken cancel) => SocketPath is { } path ? ConnectUnixAsync(path, cancel) : ConnectAsync(
        // Limit the receive buffer, or the kernel would buffer megabytes for a probe that never reads past its byte limit.
        address => new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            ReceiveBufferSize = LimitedStream.MaxBytes,
        }, cancel);

    /// <summary>
    /// Like <see cref="ConnectAsync(CancellationToken)"/>, with a socket created by the caller. The socket's protocol may ignore the port,
    /// as ICMP does.
    /// </summary>
    public async Task<Socket> ConnectAsync(Func<IPAddress, Socket> createSocket, CancellationToken cancel)
    {
        var address = await ResolveAsync(cancel).ConfigureAwait(false);
        if (!TriesAllAddresses || Names.ListAlternatives(Lookup).ToList() is not [_, ..] others)
            return await Connector.ConnectAsync(createSocket(address), new IPEndPoint(address, Port), cancel).ConfigureAwait(false);
        var (socket, accepting) = await Connector.ConnectToAnyAsync([address, .. others], Port, createSocket, cancel).ConfigureAwait(false);
        if (!accepting.Equals(address))
            Names.Choose(Lookup, accepting);
        return socket;
    }

    private static Task<Socket> ConnectUnixAsync(string path, CancellationToken cancel) => Path.Exists(path)
        ? Connector.ConnectAsync(
            new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified), new UnixDomainSocketEndPoint(path), cancel)
        // .NET reports a missing path as EADDRNOTAVAIL, which would look like a shortage of local ports.
        : throw new ProbeFailure(ProbeCode.L4CON, $"{path} does not exist");

    private async Task<IPAddress> ResolveAsync(CancellationToken cancel)
    {
        try
        {
            var found = await Names.FindAsync(Lookup).WaitAsync(cancel).ConfigureAwait(false);
            return found.Address ?? throw new ProbeFailure(ProbeCode.L4CON, found.Failure);
        }
        catch (OperationCanceledException)
        {
            throw new ProbeFailure(ProbeCode.L4TOUT, LookupTimeoutMessage);
        }
    }
}
