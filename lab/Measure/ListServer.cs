using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>An in-process HTTPS server on a lab host, which publishes one list with an ETag.</summary>
public sealed class ListServer : IDisposable
{
    private readonly X509Certificate2 _certificate;
    private readonly Socket _listener;
    private volatile Version? _list;

    public ListServer(string host, string address)
    {
        Url = $"https://{address}/list";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=lists", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        _certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(CaFile, _certificate.ExportCertificatePem());

        Socket? listener = null;
        NamespaceThread.Start(host, () => listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).Join();
        _listener = listener!;
        _listener.Bind(new IPEndPoint(IPAddress.Any, 443));
        _listener.Listen();
        _ = AcceptAsync();
    }

    public string Url { get; }

    public string CaFile { get; } = Path.Combine(LabNetwork.StateFolder, "list-server.pem");

    /// <summary>The status of each response so far.</summary>
    public ConcurrentQueue<int> Responses { get; } = [];

    /// <param name="missingBytes">By how much the body is shorter than its announced length.</param>
    public void Publish(string text, int missingBytes = 0) =>
        _list = new(Encoding.UTF8.GetBytes(text), $"\"{Guid.NewGuid()}\"", missingBytes);

    /// <summary>Responds with status 503 until the next <see cref="Publish"/>.</summary>
    public void Fail() => _list = null;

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
                _ = ServeAsync(await _listener.AcceptAsync().ConfigureAwait(false));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        try
        {
            await tls.AuthenticateAsServerAsync(_certificate).ConfigureAwait(false);
            using var reader = new StreamReader(tls, leaveOpen: true);
            var list = _list;
            var status = list is null ? 503 : 200;
            while (await reader.ReadLineAsync().ConfigureAwait(false) is { Length: > 0 } line)
                status = line == $"If-None-Match: {list?.Tag}" ? 304 : status;
            Responses.Enqueue(status);
            var body = status == 200 ? list!.Content : [];
            var head = $"HTTP/1.1 {status} -\r\nETag: {list?.Tag}\r\nContent-Length: {body.Length + (list?.MissingBytes ?? 0)}\r\n\r\n";
            await tls.WriteAsync(Encoding.ASCII.GetBytes(head)).ConfigureAwait(false);
            await tls.WriteAsync(body).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
        }
    }

    private sealed record Version(byte[] Content, string Tag, int MissingBytes);
}
