using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;

namespace HaActors.Net.Health;

/// <summary>Base class for probes that use a TCP connection.</summary>
internal abstract class Probe(CheckSettings check, ProbeTarget server, TimeProvider time) : TimedProbe(check, time)
{
    // How long a connection may stay open after its probe. Short intervals shorten it, so that connections do not pile up.
    private const long MaxCloseTicks = TimeSpan.TicksPerSecond / 2;

    private readonly TimeSpan _closeTimeout = TimeSpan.FromTicks(Math.Min(check.Inter.Ticks / 2, MaxCloseTicks));
    private readonly TimeSpan? _connectTimeout = check.ConnectTimeout;

    /// <summary>Runs the protocol's check on an established connection.</summary>
    /// <exception cref="ProbeFailure">The server did not respond as expected.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <exception cref="OperationCanceledException">The probe timed out.</exception>
    protected abstract Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel);

    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        var socket = await ConnectAsync(cancel).ConfigureAwait(false);
        var connection = new ProbeConnection(socket, progress);
        try
        {
            if (server.SendProxy != ProxyHeader.None)
            {
                var (own, theirs) = (ToSocketName(socket.LocalEndPoint), ToSocketName(socket.RemoteEndPoint));
                await connection.SendAsync(ProxyProtocol.CreateCheckHeader(server.SendProxy, own, theirs), cancel).ConfigureAwait(false);
            }

            return await CheckAsync(connection, cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not ProbeFailure { Code: ProbeCode.L7STS })
        {
            // The state of the protocol is unknown, so no orderly end is possible.
            connection.Dispose();
            throw;
        }
        finally
        {
            // Not awaited: neither the result nor its duration depends on how the server ends the session.
            _ = connection.CloseAsync(_closeTimeout, Time);
        }
    }

    private async Task<Socket> ConnectAsync(CancellationToken cancel)
    {
        if (_connectTimeout is not { } limit)
            return await server.ConnectAsync(cancel).ConfigureAwait(false);

        using var timeout = new CancellationTokenSource(limit, Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            return await server.ConnectAsync(linked.Token).ConfigureAwait(false);
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            throw new ProbeFailure(ProbeCode.L4TOUT, $"no connection within {limit.TotalMilliseconds:0} ms");
        }
    }

    // A Unix socket is reported as loopback.
    private static SocketName ToSocketName(EndPoint? endpoint) => new(endpoint as IPEndPoint ?? new IPEndPoint(IPAddress.Loopback, 0));
}
