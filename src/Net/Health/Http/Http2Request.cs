using System.Net;
using System.Net.Security;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>Sends one request of a status probe or a monitor to a server that speaks only HTTP/2. Any response passes.</summary>
internal sealed class Http2Request(CheckSettings check, HttpProbeSettings http, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private const int MaxTextBytes = LimitedStream.MaxBytes;

    // The client reads ahead as far as flow control allows, and fails the request if that exceeds the connection's limit.
    private const int ReadAheadBytes = 1024 * 1024;

    private readonly TlsClient? _tls = http.Tls is null ? null : new TlsClient(http.Tls, check, server, time, SslApplicationProtocol.Http2);

    public bool AllowsLargePage { get; init; }

    /// <inheritdoc cref="HttpProbe.LastStatus"/>
    public int LastStatus { get; private set; }

    /// <inheritdoc cref="HttpProbe.LastLocation"/>
    public string? LastLocation { get; private set; }

    /// <summary>The start of the body. It is read only if a text is expected.</summary>
    public string LastText { get; private set; } = "";

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (AllowsLargePage && connection.Stream is LimitedStream limited)
            limited.RaiseLimit(ReadAheadBytes);
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        using var client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            ConnectCallback = (_, _) => ValueTask.FromResult(connection.Stream),
            AllowAutoRedirect = false,
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = ChainPolicy.Create() },
        });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{(_tls is null ? "http" : "https")}://{http.Host}{http.Uri}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        foreach (var field in http.Headers.Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)))
            request.Headers.TryAddWithoutValidation(field[0], field[1]);
        using var response = await client.SendAsync(request, cancel).ConfigureAwait(false);
        LastStatus = (int)response.StatusCode;
        LastLocation = LastStatus is >= 300 and < 400 ? response.Headers.Location?.OriginalString : null;
        if (http.ExpectedText.Length > 0)
            LastText = await ReadTextAsync(response.Content, cancel).ConfigureAwait(false);
        return (ProbeCode.L7OK, "");
    }

    private static async Task<string> ReadTextAsync(HttpContent content, CancellationToken cancel)
    {
        var body = await content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        var start = new byte[MaxTextBytes];
        var length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        return Encoding.UTF8.GetString(start, 0, length);
    }
}
