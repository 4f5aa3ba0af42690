using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// Sends an empty datagram and then an echo request. An open port need not reply, but a closed one is reported before the echo returns,
/// unless the host limits its errors. <see cref="ClosedUdpPorts"/> allows for that.
/// </summary>
internal sealed class UdpProbe : IcmpProbe
{
    private readonly CheckSettings _check;
    private readonly ProbeTarget _server;
    private readonly UdpHosts _hosts;
    private ClosedUdpPorts? _closed;

    // The first result alone marks a server up, so it may be put off this many times.
    private int _deferralsLeft = 3;

    public UdpProbe(CheckSettings check, ProbeTarget server, UdpHosts hosts, TimeProvider time)
        : base(check, server, time)
    {
        _check = check;
        _server = server;
        _hosts = hosts;
    }

    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        using var socket = await _server
            .ConnectAsync(address => new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp), cancel).ConfigureAwait(false);
        _closed = _hosts.Get(((IPEndPoint)socket.RemoteEndPoint!).Address);
        var turn = _closed.Contains(_server.Port) ? _closed.Turn : null;
        if (turn is not null)
            await turn.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await TestAsync(socket, _closed, progress, cancel).ConfigureAwait(false);
        }
        finally
        {
            turn?.Release();
        }

        var isClosed = _closed.Contains(_server.Port);
        if (!isClosed && _closed.IsExhausted && _deferralsLeft-- > 0)
            return (ProbeCode.SOCKERR, "no result yet: the host limits its ICMP errors");
        _deferralsLeft = 0;
        progress.IsPortClosed = isClosed;
        return isClosed ? (ProbeCode.L4CON, $"UDP port {_server.Port} unreachable") : (ProbeCode.L4OK, "");
    }

    private async Task TestAsync(Socket socket, ClosedUdpPorts closed, ProbeProgress progress, CancellationToken cancel)
    {
        var test = closed.Plan(_server.Port, _check);
        if (test == UdpTest.Skip)
            return;
        if (test == UdpTest.SendUnlessLimited)
            socket.Ttl = UdpProbeSettings.RetestTtl;
        // A failure to send says nothing about the server. This host's packet filter may admit only forwarded datagrams.
        socket.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out var sent);
        await base.AttemptAsync(progress, cancel).ConfigureAwait(false);
        var error = (SocketError)(int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        if (error == SocketError.ConnectionRefused)
            closed.OnUnreachable(_server.Port);
        else if (sent == SocketError.Success || test == UdpTest.Send)
            closed.OnSilent(_server.Port);
    }
}
