using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// A web server that responds with its name and the request that it received. The status of /missing is 404, and /session sets a cookie.
/// </summary>
internal sealed class EchoServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string _name;
    private readonly SslServerAuthenticationOptions? _tls;

    /// <param name="tls">Null for plain HTTP.</param>
    public EchoServer(string name, SslServerAuthenticationOptions? tls)
    {
        (_name, _tls) = (name, tls);
        _listener.Start();
        _ = AcceptAsync();
    }

    public IPEndPoint Endpoint => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = RespondAsync(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task RespondAsync(TcpClient client)
    {
        using var owned = client;
        try
        {
            await using Stream stream = _tls is null ? client.GetStream() : new SslStream(client.GetStream());
            if (stream is SslStream secure)
                await secure.AuthenticateAsServerAsync(_tls!);
            using var reader = new StreamReader(stream, Encoding.Latin1);
            while (await reader.ReadLineAsync() is { } line)
            {
                var fields = new List<string>();
                while (await reader.ReadLineAsync() is { Length: > 0 } field)
                    fields.Add(field);
                var body = $"{_name}\n{line}\n{CaseRequest.NormalizeHeaders(fields)}\n";
                var status = line.Contains(" /missing ", StringComparison.Ordinal) ? "404 Not Found" : "200 OK";
                var cookie = line.Contains(" /session ", StringComparison.Ordinal) ? "Set-Cookie: id=1\r\n" : "";
                await stream.WriteAsync(Encoding.Latin1.GetBytes(
                    $"HTTP/1.1 {status}\r\nX-Server: {_name}\r\nServer: echo\r\nContent-Type: text/plain\r\nX-Powered-By: echo\r\n"
                    + $"{cookie}Content-Length: {body.Length}\r\n\r\n{(line.StartsWith("HEAD", StringComparison.Ordinal) ? "" : body)}"));
                if (fields.Contains("Connection: close", StringComparer.OrdinalIgnoreCase))
                    return;
            }
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // The proxy closed the connection.
        }
    }
}
