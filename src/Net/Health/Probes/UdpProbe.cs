using System.Net.Sockets;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// Sends an empty datagram and then an echo request. An open port need not reply, but a closed one is reported before the echo returns.
/// </summary>
internal sealed class UdpProbe : IcmpProbe
{
    private readonly ProbeTarget _server;

    public UdpProbe(CheckSettings check, ProbeTarget server, TimeProvider time)
        : base(check, server, time) => _server = server;

    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        using var socket = await _server
            .ConnectAsync(address => new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp), cancel).ConfigureAwait(false);
        // A failure to send says nothing about the server. This host's packet filter may admit only forwarded datagrams.
        socket.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out _);
        var echo = await base.AttemptAsync(progress, cancel).ConfigureAwait(false);
        var error = (SocketError)(int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        return error == SocketError.ConnectionRefused ? (ProbeCode.L4CON, $"UDP port {_server.Port} unreachable") : echo;
    }
}
