using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health;

/// <summary>
/// Reads lines or fixed byte counts from a probe's connection, up to the connection's byte limit. Text is decoded as Latin-1, so no input
/// is invalid.
/// </summary>
internal sealed class ReplyReader(ProbeConnection connection)
{
    private const int InitialBufferSize = 1024;

    private byte[] _bytes = new byte[InitialBufferSize];
    private int _start;
    private int _end;
    private bool _isEnded;
    private (string Text, int From) _standby = ("", 0);

    /// <summary>True if received bytes have not been consumed. Before STARTTLS this indicates an injected reply.</summary>
    public bool HasBufferedData => _end > _start;

    /// <summary>Called with the last line that has arrived, whenever bytes have. It may be incomplete.</summary>
    public Action<string>? OnReceived { get; set; }

    /// <summary>Makes a read end with the result "standby" instead of waiting for more, if the bytes from here on have this text.</summary>
    public void WatchForStandby(string text) => _standby = (text, _start);

    /// <summary>Reads the next line without its terminator (CR LF or a bare LF).</summary>
    /// <exception cref="ProbeFailure">The connection closed first, or exceeded its byte limit.</exception>
    public async Task<string> ReadLineAsync(CancellationToken cancel)
    {
        var line = await ReadUntilAsync("\n"u8.ToArray(), cancel).ConfigureAwait(false);
        return Encoding.Latin1.GetString(line.Span.EndsWith("\r"u8) ? line.Span[..^1] : line.Span);
    }

    /// <summary>Reads the next line, or the remaining bytes if the connection closes without a terminator.</summary>
    /// <exception cref="ProbeFailure">Nothing was received, or the connection exceeded its byte limit.</exception>
    public async Task<string> ReadLineOrRestAsync(CancellationToken cancel)
    {
        try
        {
            return await ReadLineAsync(cancel).ConfigureAwait(false);
        }
        catch (ProbeFailure) when (_isEnded && HasBufferedData)
        {
            var rest = Encoding.Latin1.GetString(_bytes.AsSpan(_start, _end - _start));
            _start = _end;
            return rest;
        }
    }

    /// <summary>Reads up to and including a delimiter.</summary>
    /// <returns>The bytes before the delimiter, valid until the next call.</returns>
    /// <exception cref="ProbeFailure">The connection closed first, or exceeded its byte limit.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadUntilAsync(ReadOnlyMemory<byte> delimiter, CancellationToken cancel)
    {
        var searched = _start;
        while (true)
        {
            var found = _bytes.AsSpan(searched, _end - searched).IndexOf(delimiter.Span);
            if (found >= 0)
            {
                var before = _bytes.AsMemory(_start, searched + found - _start);
                _start = searched + found + delimiter.Length;
                return before;
            }

            // Each byte is searched once, however fragmented the input is.
            searched = Math.Max(_start, _end - delimiter.Length + 1);
            await FillAsync(cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Reads an exact number of bytes.</summary>
    /// <exception cref="ProbeFailure">The connection closed first, or exceeded its byte limit.</exception>
    public async Task<byte[]> ReadExactlyAsync(int count, CancellationToken cancel)
    {
        while (_end - _start < count)
            await FillAsync(cancel).ConfigureAwait(false);
        _start += count;
        return _bytes[(_start - count).._start];
    }

    /// <summary>Sends a line. The line is never quoted in an error message, because it may contain a password.</summary>
    public ValueTask SendLineAsync(string line, CancellationToken cancel) =>
        connection.SendAsync(Encoding.UTF8.GetBytes(line + "\r\n"), cancel);

    private async Task FillAsync(CancellationToken cancel)
    {
        if (_standby.Text.Length > 0 && _bytes.AsSpan(_standby.From.._end).IndexOf(Encoding.UTF8.GetBytes(_standby.Text)) >= 0)
            throw new ProbeFailure(ProbeCode.L7ROLE, _standby.Text);
        if (_end == _bytes.Length)
            Array.Resize(ref _bytes, _bytes.Length * 2);
        var received = await connection.ReceiveAsync(_bytes.AsMemory(_end), cancel).ConfigureAwait(false);
        _isEnded = received == 0;
        if (received == 0)
            throw ProbeFailure.Malformed(_end == _start ? "closed without a response" : "closed in the middle of a response");
        _end += received;
        if (OnReceived is null)
            return;
        var text = _bytes.AsSpan(_standby.From.._end).TrimEnd("\r\n"u8);
        OnReceived(ProbeText.ToPrintable(text[(text.LastIndexOf((byte)'\n') + 1)..]));
    }
}
