using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// A client request, parsed from a line of a test case:
/// <c># ask METHOD URL [FIELD: VALUE | …] [from ADDRESS] [certificate NAME] [alpn PROTOCOL,…]</c>.
/// </summary>
/// <param name="Method">The HTTP method, or STALL to leave the request head unfinished.</param>
/// <param name="From">The client's address.</param>
internal sealed record CaseRequest(string Line, string Method, Uri Url, string[] Fields, IPAddress From)
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(20);

    // Each proxy sets its own date, framing and header order.
    private static readonly string[] IgnoredHeaders =
        ["date", "connection", "keep-alive", "content-length", "transfer-encoding", "cache-control"];

    /// <summary>The name of the client's certificate in <see cref="CaseCertificates"/>; null for none.</summary>
    public string? Certificate { get; private init; }

    /// <summary>Puts the host in an absolute target, as HTTP/2 does, and sends a Host header that must be ignored.</summary>
    public bool IsAbsolute { get; init; }

    private string[] Protocols { get; init; } = [];

    public static CaseRequest Parse(string line)
    {
        var asked = line;
        var protocols = TakeLast("alpn")?.Split(',') ?? [];
        var certificate = TakeLast("certificate");
        var from = IPAddress.Parse(TakeLast("from") ?? "127.0.0.1");
        var words = asked.Split(' ', 5);
        return new CaseRequest(line, words[2], new Uri(words[3]), words.Length > 4 ? words[4].Split(" | ") : [], from)
        {
            Certificate = certificate,
            Protocols = protocols,
        };

        string? TakeLast(string option)
        {
            var parts = asked.Split($" {option} ");
            asked = parts[0];
            return parts.ElementAtOrDefault(1);
        }
    }

    /// <summary>
    /// Sends the request and returns the status, the headers with lower-case names, and the body, which echoes the request that the server
    /// received. The body of a proxy's built-in error page is omitted.
    /// </summary>
    /// <param name="port">The loopback port to use instead of the URL's address, or null if no public listener exists.</param>
    public string Send(int? port, SslStreamCertificateContext? certificate)
    {
        if (port is null)
            return "closed";
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            ReceiveTimeout = (int)ReceiveTimeout.TotalMilliseconds,
        };

        // After silent-drop, the client learns that the connection is gone only when the kernel resets a keepalive probe.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 1);
        socket.Bind(new IPEndPoint(From, 0));
        try
        {
            socket.Connect(new IPEndPoint(IPAddress.Loopback, port.Value));
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return "closed";
        }

        using Stream stream = Url.Scheme == "https"
            ? new SslStream(new NetworkStream(socket), false, (_, _, _, _) => true)
            : new NetworkStream(socket);
        var hasHost = Fields.Any(field => field.StartsWith("Host:", StringComparison.Ordinal));
        var origin = IsAbsolute && !hasHost ? Url.GetLeftPart(UriPartial.Authority) : "";
        var head = new StringBuilder($"{Method} {origin}{Url.PathAndQuery} HTTP/1.1\r\n");
        if (!hasHost)
            head.Append("Host: ").Append(IsAbsolute ? "ignored.invalid" : Url.Authority).Append("\r\n");
        foreach (var field in Fields)
            head.Append(field).Append("\r\n");
        var bytes = new MemoryStream();
        try
        {
            (stream as SslStream)?.AuthenticateAsClient(TlsOptions(certificate));
            stream.Write(Encoding.ASCII.GetBytes(head + (Method == "STALL" ? "" : "Connection: close\r\n\r\n")));
            stream.CopyTo(bytes);
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
            // The way the connection ends is not compared.
        }

        return FormatResponse(Encoding.UTF8.GetString(Decompress(bytes.ToArray())));
    }

    /// <summary>A fragment in the URL names the only cipher suite to offer, which also determines the TLS version.</summary>
    private SslClientAuthenticationOptions TlsOptions(SslStreamCertificateContext? certificate) => new()
    {
        TargetHost = Url.Host,
        AllowTlsResume = false,
        ClientCertificateContext = certificate,
        ApplicationProtocols = [.. Protocols.Select(name => new SslApplicationProtocol(name))],
        CipherSuitesPolicy = Url.Fragment is ['#', .. var cipher] && OperatingSystem.IsLinux()
            ? new CipherSuitesPolicy([Enum.Parse<TlsCipherSuite>(cipher)])
            : null,
    };

    /// <summary>Decodes a chunked gzip response, because compressed output differs between libraries.</summary>
    private static byte[] Decompress(byte[] response)
    {
        var end = response.AsSpan().IndexOf("\r\n\r\n"u8) + 4;
        if (end < 4 || !Encoding.ASCII.GetString(response, 0, end).Contains("content-encoding: gzip", StringComparison.OrdinalIgnoreCase))
            return response;
        var packed = new MemoryStream();
        for (var at = end; response.AsSpan(at).IndexOf("\r\n"u8) is > 0 and var line;)
        {
            var length = int.Parse(Encoding.ASCII.GetString(response, at, line), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            packed.Write(response, at + line + 2, length);
            at += line + length + 4;
            if (length == 0)
                break;
        }

        packed.Position = 0;
        var text = new MemoryStream();
        text.Write(response, 0, end);
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        unpacked.CopyTo(text);
        return text.ToArray();
    }

    private static string FormatResponse(string response)
    {
        if (response.Length == 0)
            return "no answer";
        var end = response.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        var lines = response[..end].Split("\r\n");
        var fields = NormalizeHeaders(lines[1..]);
        var status = int.Parse(lines[0].Split(' ')[1], CultureInfo.InvariantCulture);
        var isPage = status >= 400
            && !fields.Contains("x-server", StringComparison.Ordinal)
            && !response.Contains("OWN PAGE", StringComparison.Ordinal);
        var challenges = fields.Split('\n').Where(field => field.StartsWith("www-authenticate", StringComparison.Ordinal));
        return isPage
            ? $"{status} {string.Join(' ', challenges)}".Trim()
            : $"{status}\n{fields}\n\n{response[(end + 4)..]}";
    }

    /// <summary>Normalizes headers so that the output of both proxies can be compared.</summary>
    public static string NormalizeHeaders(IEnumerable<string> fields) => string.Join('\n', fields
        .Select(field => field.Split(':', 2))
        .Select(field => (Name: field[0].ToLowerInvariant(), Value: field[^1].Trim()))
        .Where(field => !IgnoredHeaders.Contains(field.Name))
        .OrderBy(field => field.Name, StringComparer.Ordinal).Select(field => $"{field.Name}: {field.Value}"));
}
