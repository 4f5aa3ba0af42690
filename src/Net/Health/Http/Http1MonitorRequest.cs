using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Health.Http;

/// <summary>A monitor's request in HTTP/1.1 or, if it has PHP's variables, in FastCGI.</summary>
internal sealed class Http1MonitorRequest(CheckSettings check, PageProbeSettings page, ProbeTarget server, TimeProvider time)
    : MonitorRequest(check, page, server, time)
{
    private const int InitialBufferSize = 4 * 1024;

    private readonly TlsClient? _tls = page.Request.Tls is { } tls ? new TlsClient(tls, check, server, time) : null;
    private readonly ErrorStream _errors = new();
    private RecordReader _records;
    private byte[] _buffer = new byte[InitialBufferSize];
    private int _length;
    private HttpBody? _body;
    private int _bodyStart;
    private bool _hasNoBody;

    // In the form of HTTP. Empty if the end record of FastCGI ends the body.
    private byte[] _head = [];

    protected override string Text => _body?.Text ?? "";

    private bool UsesFastCgi => !Http.PhpVariables.IsEmpty;

    protected override async Task<(PageResponse Response, int Size)> ReceiveHeadAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        await connection.SendAsync(CheckRequest.Create(Http, Http.Host!), cancel).ConfigureAwait(false);

        // The connection's byte limit ends this loop.
        var head = default(HttpHead);
        while (head.State == HttpHeadState.Partial)
        {
            if (_length == _buffer.Length)
                Array.Resize(ref _buffer, _length * 2);
            var received = await ReceiveAsync(connection, _buffer.AsMemory(_length), cancel).ConfigureAwait(false);
            if (received == 0)
                throw ProbeFailure.Malformed(_length == 0 ? "closed without a response" : "closed in the middle of the response headers");
            _length += received;
            head = UsesFastCgi ? ParseCgiHead() : ParseHttpHead();
        }

        if (head.State == HttpHeadState.Bad)
            throw ProbeFailure.Malformed($"not an HTTP status line: {head.StatusLine}");

        // The request does not ask for keep-alive.
        connection.QuitMessage = [];
        if (head.Error != HeadError.None)
            throw ProbeFailure.Refused($"invalid response: {head.Error.DescribeResponse()}");
        _hasNoBody = head.Status is 204 or 304;
        return (new(head.Status) { Location = head.Location, SetsCookie = head.SetsCookie }, head.End - head.Start);
    }

    protected override async Task<bool> ReceiveBodyAsync(ProbeConnection connection, CancellationToken cancel)
    {
        _body = new HttpBody(_head, _hasNoBody);
        _body.Add(_buffer.AsSpan(_bodyStart.._length));
        while (!_body.IsComplete)
        {
            int received;
            try
            {
                received = await ReceiveAsync(connection, _buffer, cancel).ConfigureAwait(false);
            }
            catch (ProbeFailure)
            {
                // Only the connection's byte limit throws it.
                return false;
            }

            if (received == 0)
                return _body.EndsWithConnection ? true : throw BrokenOff();
            _body.Add(_buffer.AsSpan(0, received));
        }

        return true;
    }

    private HttpHead ParseHttpHead()
    {
        var head = HttpHead.Parse(_buffer.AsSpan(0, _length));
        _head = _buffer[head.Start..head.End];
        _bodyStart = head.End;
        return head;
    }

    private HttpHead ParseCgiHead()
    {
        var head = new CgiHead(_buffer.AsSpan(0, _length));
        if (head.Length == 0)
            return default;
        if (!head.IsFinal)
            throw ProbeFailure.Malformed("not a FastCGI response");
        var writer = new HeadWriter(new byte[head.Length + CgiHead.MaxGrowth]);
        head.WriteHttp(ref writer, bodyLength: 0);
        _head = head.DelimitsBody ? writer.Written.ToArray() : [];
        _bodyStart = head.Length;
        return HttpHead.Parse(writer.WrittenFrom(0));
    }

    /// <summary>Returns 0 at the end of the output. In FastCGI, only the end record marks that.</summary>
    private async Task<int> ReceiveAsync(ProbeConnection connection, Memory<byte> buffer, CancellationToken cancel)
    {
        if (!UsesFastCgi)
            return await connection.ReceiveAsync(buffer, cancel).ConfigureAwait(false);

        var length = 0;
        while (length == 0 && _records.State == RecordState.Open)
        {
            var received = await connection.ReceiveAsync(buffer, cancel).ConfigureAwait(false);
            if (received == 0)
                throw new IOException("closed before the end of the FastCGI response");
            length = _records.Decode(buffer.Span[..received], _errors);
        }

        return _records.State == RecordState.Invalid ? throw new IOException("not a FastCGI response") : length;
    }
}
