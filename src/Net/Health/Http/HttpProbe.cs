using HaActors.Net.Common;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Health.Http;

/// <summary>
/// Sends one HTTP/1 request and checks the status of the final response, and its body if configured (RFC 9112; interim 1xx responses are
/// skipped). The body is read to its end or to the connection's byte limit.
/// </summary>
internal sealed class HttpProbe : Probe
{
    private const int NotFound = 404;
    private const int InitialBufferSize = 4 * 1024;

    private readonly HttpProbeSettings _http;
    private readonly TlsClient? _tls;
    private readonly byte[] _request;

    public HttpProbe(CheckSettings check, HttpProbeSettings http, ProbeTarget server, TimeProvider time)
        : base(check, server, time)
    {
        _http = http;
        _tls = http.Tls is null ? null : new TlsClient(http.Tls, check, server, time);
        _request = CheckRequest.Create(http, server.FormatAuthority(_tls is null ? 80 : 443));
    }

    /// <summary>Receives the status and the body of each response whose status is expected.</summary>
    public Action<int, string>? OnResponse { get; init; }

    /// <summary>The status of the latest response; 0 before the first.</summary>
    public int LastStatus { get; private set; }

    /// <summary>The Location header of the latest redirect, or null.</summary>
    public string? LastLocation { get; private set; }

    private bool UsesFastCgi => !_http.PhpVariables.IsEmpty;

    private bool ChecksBody =>
        OnResponse is not null || _http.ExpectedText.Length > 0 || _http.ExpectedPattern is not null || !_http.BodyTests.IsEmpty;

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        await connection.SendAsync(_request, cancel).ConfigureAwait(false);

        var head = UsesFastCgi ? await FastCgiCheck.ReceiveAsync(connection, cancel).ConfigureAwait(false) : new byte[InitialBufferSize];
        var length = 0;
        while (true)
        {
            // The connection's byte limit ends this loop.
            if (length == head.Length)
                Array.Resize(ref head, head.Length * 2);
            var received = UsesFastCgi && length == 0
                ? head.Length
                : await connection.ReceiveAsync(head.AsMemory(length), cancel).ConfigureAwait(false);
            if (received == 0)
                return (ProbeCode.L7RSP, length == 0 ? "closed without a response" : "closed in the middle of the response headers");
            length += received;
            if (_http.ParsesLikeHaproxy)
                length = RemoveLeadingEmptyLines(head.AsSpan(0, length));
            var parsed = HttpHead.Parse(head.AsSpan(0, length));
            if (parsed.State == HttpHeadState.Bad)
                return (ProbeCode.L7RSP, $"not an HTTP status line: {parsed.StatusLine}");
            if (parsed.State != HttpHeadState.Complete)
                continue;

            // The request does not ask for keep-alive.
            connection.QuitMessage = [];
            LastStatus = parsed.Status;
            LastLocation = parsed.Location;
            if (!IsTolerated(parsed.Error))
                return (ProbeCode.L7RSP, $"invalid response: {parsed.Error.DescribeResponse()}");
            if (_http.DrainsOn404 && parsed.Status == NotFound)
                return (ProbeCode.L7OKC, parsed.StatusLine);
            var isExpected = _http.Statuses.Any(range => parsed.Status >= range.Min && parsed.Status <= range.Max);
            if (!isExpected && _http.StandbyText.Length == 0)
                return (ProbeCode.L7STS, parsed.StatusLine);
            if (isExpected && !ChecksBody)
                return (ProbeCode.L7OK, parsed.StatusLine);
            var body =
                new HttpBody(head.AsSpan(parsed.Start, parsed.End - parsed.Start), _http.Method == "HEAD" || parsed.Status is 204 or 304);
            body.Add(head.AsSpan(parsed.End, length - parsed.End));
            var mismatch = await CheckBodyAsync(body, connection, head, cancel).ConfigureAwait(false);
            if ((!isExpected || mismatch is not null) && IsStandby(body))
                return (ProbeCode.L7ROLE, parsed.StatusLine);
            if (!isExpected)
                return (ProbeCode.L7STS, parsed.StatusLine);
            OnResponse?.Invoke(parsed.Status, body.Text);
            return mismatch is null ? (ProbeCode.L7OK, parsed.StatusLine) : (ProbeCode.L7RSP, mismatch);
        }
    }

    private static int RemoveLeadingEmptyLines(Span<byte> bytes)
    {
        var rest = bytes.TrimStart("\r\n"u8);
        rest.CopyTo(bytes);
        return rest.Length;
    }

    private bool IsTolerated(HeadError error) => error == HeadError.None || _http.AcceptsInvalidResponse
        || (_http.ParsesLikeHaproxy && error is HeadError.BadFieldValue or HeadError.BadTransferEncoding);

    /// <summary>Like HAProxy's, a bare check does not wait for the rest of a body that has matched.</summary>
    private bool HasMatchedEarly(HttpBody body) => _http is { RequestForm: not CheckRequestForm.Standard, StandbyText: "" }
        && !_http.BodyTests.Any(test => test.IsNegated) && FindMismatch(body.Text, "") is null;

    private bool IsStandby(HttpBody body) =>
        _http.StandbyText.Length > 0 && body.Text.Contains(_http.StandbyText, StringComparison.Ordinal);

    /// <summary>Returns a description of what the body lacks, or null if it matches. HAProxy counts a mismatch as L7RSP.</summary>
    private async Task<string?> CheckBodyAsync(HttpBody body, ProbeConnection connection, byte[] buffer, CancellationToken cancel)
    {
        var end = "";
        while (!body.IsComplete && !HasMatchedEarly(body))
        {
            int received;
            try
            {
                received = await connection.ReceiveAsync(buffer, cancel).ConfigureAwait(false);
            }
            catch (ProbeFailure)
            {
                // Evaluate the part received within the limit.
                end = $" in the first {LimitedStream.MaxBytes / 1024} kB of the response";
                break;
            }

            if (received == 0 && !body.EndsWithConnection)
                return "closed in the middle of the response body";
            if (received == 0)
                break;
            body.Add(buffer.AsSpan(0, received));
        }

        return FindMismatch(body.Text, end);
    }

    private string? FindMismatch(string text, string end)
    {
        if (!text.Contains(_http.ExpectedText, StringComparison.Ordinal))
            return $"no \"{ProbeText.ToPrintable(_http.ExpectedText)}\"{end}";
        if (_http.BodyTests.FirstOrDefault(test => test.Pattern.IsMatch(text) == test.IsNegated) is { } failed)
            return failed.IsNegated ? $"unexpected match for {failed.Pattern}" : $"no match for {failed.Pattern}{end}";
        return _http.ExpectedPattern?.IsMatch(text) == false ? $"no match for {_http.ExpectedPattern}{end}" : null;
    }
}
