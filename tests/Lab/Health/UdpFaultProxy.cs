using System.Net;
using System.Net.Sockets;

namespace HaActors.Lab.Tests.Health;

/// <summary>A fault-injecting proxy for DNS over UDP. Each query and its reply are handled independently.</summary>
internal sealed class UdpFaultProxy : IFaultProxy
{
    // RFC 1035 section 4.1.1.
    private const int Flags = 2;
    private const byte ResponseFlag = 0x80;
    private const int ResponseCode = 3;
    private const byte Refused = 5;
    private const int AnswerCount = 7;

    private readonly UdpClient _clients = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly CancellationTokenSource _closed = new();
    private readonly int _service;

    public UdpFaultProxy(int service)
    {
        _service = service;
        _ = ServeAsync();
    }

    public FaultMode Mode { get; set; }

    public int Port => ((IPEndPoint)_clients.Client.LocalEndPoint!).Port;

    public void Dispose()
    {
        _closed.Cancel();
        _clients.Dispose();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                var query = await _clients.ReceiveAsync(_closed.Token);
                _ = ReplyAsync(query.Buffer, query.RemoteEndPoint);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // Closed.
        }
    }

    private async Task ReplyAsync(byte[] query, IPEndPoint client)
    {
        try
        {
            var kind = Mode;
            var answer = kind is FaultMode.Wrong or FaultMode.Refusing ? BuildFaultyReply(query, kind) : await ForwardAsync(query);
            // Delay by one second per byte.
            if (kind == FaultMode.Slow)
                await Task.Delay(TimeSpan.FromSeconds(answer.Length), _closed.Token);
            await _clients.SendAsync(answer, client, _closed.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The client is no longer waiting.
        }
    }

    private async Task<byte[]> ForwardAsync(byte[] query)
    {
        using var server = new UdpClient();
        server.Connect(IPAddress.Loopback, _service);
        await server.SendAsync(query, _closed.Token);
        return (await server.ReceiveAsync(_closed.Token)).Buffer;
    }

    /// <summary>Echoes the query with a REFUSED code, or with an answer count for records that are missing.</summary>
    private static byte[] BuildFaultyReply(byte[] query, FaultMode kind)
    {
        byte[] answer = [.. query];
        answer[Flags] |= ResponseFlag;
        if (kind == FaultMode.Refusing)
            answer[ResponseCode] |= Refused;
        else
            answer[AnswerCount] = 9;
        return answer;
    }
}
