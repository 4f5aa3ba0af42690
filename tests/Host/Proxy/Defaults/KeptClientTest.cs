using System.Net.Sockets;
using System.Text;

namespace HaActors.Host.Tests.Proxy.Defaults;

/// <summary>Runs sites with clients that keep their connection, and lets time pass without waiting.</summary>
public abstract class KeptClientTest : SiteProxyTest
{
    private protected const string Get = "GET / HTTP/1.1\r\nHost: a.test\r\n\r\n";

    private protected async Task<Socket> ConnectAsync()
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(Endpoint);
        return client;
    }

    /// <summary>Returns a short response, or an empty text if the proxy has closed the connection.</summary>
    private protected static async Task<string> ExchangeAsync(Socket client, string request = Get)
    {
        await client.SendAsync(Encoding.ASCII.GetBytes(request));
        var text = "";
        while (!text.EndsWith("\r\n\r\n", StringComparison.Ordinal) && await ReceiveAsync(client) is [_, ..] more)
            text += more;
        return text;
    }

    private protected static async Task<string> ReceiveAsync(Socket client)
    {
        var buffer = new byte[4096];
        return Encoding.ASCII.GetString(buffer, 0, await client.ReceiveAsync(buffer).WaitAsync(Timeout));
    }

    /// <summary>Moves the clocks of the loops forward, and lets their timers run.</summary>
    private protected void Skip(int seconds)
    {
        Plane.RunOnEveryLoop((loop, _) =>
        {
            var clock = loop.Clock;
            loop.Clock = () => clock() + (seconds * 1000L);
        });
        Plane.RunOnEveryLoop((_, _) => { });
        Plane.RunOnEveryLoop((_, _) => { });
    }
}
