using System.Net.Security;
using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>A monitor's request to a server that speaks only HTTP/2.</summary>
internal sealed class Http2MonitorRequest(CheckSettings check, PageProbeSettings page, ProbeTarget server, TimeProvider time)
    : MonitorRequest(check, page, server, time)
{
    // The client reads ahead as far as flow control allows, and fails the request if that exceeds the connection's limit.
    private const int ReadAheadBytes = 1024 * 1024;

    private readonly TlsClient? _tls =
        page.Request.Tls is { } tls ? new TlsClient(tls, check, server, time, SslApplicationProtocol.Http2) : null;

    private HttpMessageInvoker? _client;
    private HttpResponseMessage? _response;
    private string _text = "";

    protected override string Text => _text;

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (connection.Stream is LimitedStream limited)
            limited.RaiseLimit(ReadAheadBytes);
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        using var client = _client = Http2Request.CreateClient(connection);
        try
        {
            return await base.CheckAsync(connection, cancel).ConfigureAwait(false);
        }
        finally
        {
            _response?.Dispose();
        }
    }

    protected override async Task<(PageResponse Response, int Size)> ReceiveHeadAsync(ProbeConnection connection, CancellationToken cancel)
    {
        using var request = Http2Request.CreateMessage(Http);
        _response = await _client!.SendAsync(request, cancel).ConfigureAwait(false);
        var fields = _response.Headers.NonValidated.Concat(_response.Content.Headers.NonValidated);
        var size = fields.Sum(field => field.Value.Sum(value => $"{field.Key}: {value}\r\n".Length));
        var location = Http2Request.ReadLocation(_response);
        var setsCookie = location is not null && _response.Headers.NonValidated.Contains("Set-Cookie");
        return (new((int)_response.StatusCode) { Location = location, SetsCookie = setsCookie }, size);
    }

    protected override async Task<bool> ReceiveBodyAsync(ProbeConnection connection, CancellationToken cancel)
    {
        var start = new byte[LimitedStream.MaxBytes];
        int length;
        try
        {
            var body = await _response!.Content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
            length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or HttpRequestException)
        {
            cancel.ThrowIfCancellationRequested();
            throw BrokenOff();
        }

        var hasEnded = length < start.Length;
        if (hasEnded && length < _response.Content.Headers.ContentLength && (int)_response.StatusCode is not (204 or 304))
            throw BrokenOff();
        _text = Encoding.UTF8.GetString(start, 0, length);
        return hasEnded;
    }
}
