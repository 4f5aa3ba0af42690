using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Worker;

/// <summary>Sends requests on one connection, and opens another only after a response has announced the close. It never retries.</summary>
internal sealed class UpgradeKeepAliveClient
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly NamespaceThread _thread;
    private volatile bool _isStopping;

    public UpgradeKeepAliveClient(string host, IPEndPoint target) => _thread = NamespaceThread.Start(host, () =>
    {
        while (!_isStopping)
            UseConnection(target);
    });

    /// <exception cref="LabException">A request has failed.</exception>
    public void Stop()
    {
        _isStopping = true;
        _thread.Join();
    }

    private void UseConnection(IPEndPoint target)
    {
        using var client = new TcpClient { ReceiveTimeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds };
        client.Connect(target);
        using var reader = new StreamReader(client.GetStream());
        for (var isOpen = true; isOpen && !_isStopping; Thread.Sleep(Pause))
        {
            client.Client.Send("GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8);
            Assert.Equal("HTTP/1.1 200 OK", reader.ReadLine());
            while (reader.ReadLine() is { Length: > 0 } field)
                isOpen &= !field.Equals("connection: close", StringComparison.OrdinalIgnoreCase);
            Assert.Equal("s1:8080", reader.ReadLine());
        }
    }
}
