using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Downloads;

/// <summary>An HTTPS server on loopback that sends one literal response on each connection.</summary>
internal sealed class HttpsStandIn : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate;

    public HttpsStandIn(TestCa ca)
    {
        _certificate = X509CertificateLoader.LoadPkcs12FromFile(ca.Issue("localhost").Pkcs12, password: null);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Url => $"https://{_listener.LocalEndpoint}/list";

    /// <summary>The head of each request.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Returns the whole response for the head of a request.</summary>
    public Func<string, string> Respond { get; set; } = _ => Response("", "404 Not Found");

    /// <param name="headers">Each ends with CRLF.</param>
    public static string Response(string body, string status = "200 OK", string headers = "") =>
        $"HTTP/1.1 {status}\r\n{headers}Connection: close\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}";

    public void Serve(string body) => Respond = _ => Response(body);

    public void Dispose()
    {
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptSocketAsync());
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        try
        {
            await tls.AuthenticateAsServerAsync(_certificate);
            using var reader = new StreamReader(tls, leaveOpen: true);
            var head = "";
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
                head += $"{line}\n";
            Requests.Enqueue(head);
            await tls.WriteAsync(Encoding.UTF8.GetBytes(Respond(head)));
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
        }
    }
}
