using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Common;

/// <summary>Connects to a host that has several addresses, without waiting for one that drops packets (RFC 8305).</summary>
public static class Connector
{
    // How long an address may be slow before the next one is tried as well (RFC 8305 section 5).
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>The <see cref="SocketsHttpHandler.ConnectCallback"/> of every HTTP client that uses TCP.</summary>
    public static ValueTask<Stream> ConnectHttpAsync(SocketsHttpConnectionContext context, CancellationToken cancel) =>
        ConnectTcpAsync(context.DnsEndPoint, cancel);

    public static async ValueTask<Stream> ConnectTcpAsync(DnsEndPoint server, CancellationToken cancel)
    {
        var addresses = await Dns.GetHostAddressesAsync(server.Host, cancel).WaitAsync(cancel).ConfigureAwait(false);
        var (socket, _) = await ConnectToAnyAsync(addresses, server.Port, CreateTcpSocket, cancel).ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);

        static Socket CreateTcpSocket(IPAddress to) => new(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    }

    /// <summary>Returns the first connection that succeeds. If none does, throws the error of the first address.</summary>
    public static async Task<(Socket Socket, IPAddress Address)> ConnectToAnyAsync(
        IPAddress[] addresses, int port, Func<IPAddress, Socket> createSocket, CancellationToken cancel)
    {
        if (addresses.Length == 0)
            throw new SocketException((int)SocketError.HostNotFound);

        // The families alternate, because all addresses of one usually fail together.
        var ranked = addresses.GroupBy(address => address.AddressFamily).SelectMany(family => family.Index());
        addresses = [.. ranked.OrderBy(each => each.Index).Select(each => each.Item)];
        using var losers = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        List<Task<Socket>> attempts = [];
        foreach (var address in addresses)
        {
            attempts.Add(AttemptAsync(address));
            await Task.WhenAny(attempts[^1], Task.Delay(AttemptDelay, losers.Token)).ConfigureAwait(false);
            if (attempts.Exists(attempt => attempt.IsCompletedSuccessfully))
                break;
        }

        await foreach (var ended in Task.WhenEach(attempts).ConfigureAwait(false))
        {
            if (ended.IsCompletedSuccessfully)
                await losers.CancelAsync().ConfigureAwait(false);
            _ = ended.Exception;
        }

        var winner = Math.Max(attempts.FindIndex(attempt => attempt.IsCompletedSuccessfully), 0);
        foreach (var late in attempts.Skip(winner + 1).Where(attempt => attempt.IsCompletedSuccessfully))
            (await late.ConfigureAwait(false)).Dispose();
        return (await attempts[winner].ConfigureAwait(false), addresses[winner]);

        async Task<Socket> AttemptAsync(IPAddress address) =>
            await ConnectAsync(createSocket(address), new IPEndPoint(address, port), losers.Token).ConfigureAwait(false);
    }

    /// <summary>Connects a socket, and disposes of it if that fails.</summary>
    public static async Task<Socket> ConnectAsync(Socket socket, EndPoint endpoint, CancellationToken cancel)
    {
        try
        {
            await socket.ConnectAsync(endpoint, cancel).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
