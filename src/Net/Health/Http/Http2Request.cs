using System.Net;
using System.Net.Security;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>Sends one request of a status probe to a server that speaks only HTTP/2. Any response passes.</summary>
internal sealed class Http2Request(CheckSettings check, HttpProbeSettings http, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private readonly TlsClient? _tls = http.Tls is null ? null : new TlsClient(http.Tls, check, server, time, SslApplicationProtocol.Http2);

    /// <inheritdoc cref="HttpProbe.LastStatus"/>
    public int LastStatus { get; private set; }

    /// <inheritdoc cref="HttpProbe.LastLocation"/>
    public string? LastLocation { get; private set; }

    public static HttpMessageInvoker CreateClient(ProbeConnection connection) => new(new SocketsHttpHandler
    {
        ConnectCallback = (_, _) => ValueTask.FromResult(connection.Stream),
        AllowAutoRedirect = false,
        UseProxy = false,
        SslOptions = { CertificateChainPolicy = ChainPolicy.Create() },
    });

    public static HttpRequestMessage CreateMessage(HttpProbeSettings settings)
    {
        var scheme = settings.Tls is null ? "http" : "https";
        var request = new HttpRequestMessage(HttpMethod.Get, $"{scheme}://{settings.Host}{settings.Uri.Text}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        foreach (var field in settings.Headers.Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)))
            request.Headers.TryAddWithoutValidation(field[0], field[1]);
        return request;
    }

    public static string? ReadLocation(HttpResponseMessage response) =>
        (int)response.StatusCode is >= 300 and < 400 ? response.Headers.Location?.OriginalString : null;

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        using var client = CreateClient(connection);
        using var request = CreateMessage(http);
        using var response = await client.SendAsync(request, cancel).ConfigureAwait(false);
        LastStatus = (int)response.StatusCode;
        LastLocation = ReadLocation(response);
        return (ProbeCode.L7OK, "");
    }
}
