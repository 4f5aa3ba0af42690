using System.Buffers.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>
/// Parses the chunked coding of one body (RFC 9112 section 7.1) and rewrites it in place in canonical form: no leading zeros in sizes, no
/// extensions, and only CRLF line endings. Every recipient therefore reads the output the same way. Malformed input is rejected. Bodies
/// that are already canonical, as nearly all are, are not moved.
/// </summary>
internal struct ChunkFilter
{
    /// <summary>The maximum size of the trailer fields. Larger trailers are rejected.</summary>
    public const int MaxTrailerBytes = 2048;

    /// <summary>The free bytes required before the input, because output held back from an earlier read may be written there.</summary>
    public const int Headroom = MaxTrailerBytes + 64;

    // The maximum digits of a chunk size, including leading zeros. 15 digits hold 2^60.
    private const int MaxSizeDigits = 15;

    // The maximum size of chunk extensions. They cost work and carry no content, so without a limit an attacker could send one-byte chunks
    // with long extensions.
    private const int MaxExtensionBytes = 256;

    private enum ParserState : byte
    {
        Size,
        Extension,
        SizeLineFeed,
        Data,
        DataReturn,
        DataLineFeed,
        Trailer,
        Done,
        Invalid,
    }

    private readonly TrailerFields? _trailers;
    private ParserState _state;
    private byte _digits;
    private int _extension;
    private long _remaining;
    private int _outStart;
    private int _outEnd;

    /// <param name="decodes">True to output only the content, for a recipient that does not support chunked coding (HTTP/1.0).</param>
    /// <param name="trailers">Collects the trailer fields.</param>
    public ChunkFilter(bool decodes, TrailerFields trailers)
    {
        Decodes = decodes;
        _trailers = trailers;
        trailers.Clear();
    }

    /// <summary>True to output only the content. May be turned on in the middle of a body.</summary>
    public bool Decodes { readonly get; set; }

    /// <summary>The sum of the chunk sizes so far, including the whole current chunk.</summary>
    public long ContentLength { readonly get; private set; }

    /// <summary>True once the last chunk and the trailers have been processed.</summary>
    public readonly bool IsComplete => _state == ParserState.Done;

    /// <summary>True if the body violated the grammar. The rest of it cannot be trusted.</summary>
    public readonly bool IsMalformed => _state == ParserState.Invalid;

    /// <summary>The bytes of the current chunk that are still expected. They are forwarded unchanged.</summary>
    public readonly long DataRemaining => _state == ParserState.Data ? _remaining : 0;

    /// <summary>Accounts for bytes of the current chunk that bypassed the filter.</summary>
    public void SkipData(long bytes)
    {
        _remaining -= bytes;
        if (_remaining == 0)
            _state = ParserState.DataReturn;
    }

    /// <summary>Processes the next bytes of the body.</summary>
    /// <param name="buffer">A buffer with <see cref="Headroom"/> free before the input.</param>
    /// <param name="at">The input offset.</param>
    /// <param name="count">The input length.</param>
    /// <param name="start">The output offset.</param>
    /// <param name="length">The output length.</param>
    /// <returns>The bytes consumed; less than the input length if the body ends or is malformed.</returns>
    public int Process(Span<byte> buffer, int at, int count, out int start, out int length)
    {
        _outStart = _outEnd = -1;
        var end = at + count;
        var i = at;
        while (i < end && _state < ParserState.Done)
        {
            if (_state == ParserState.Data)
            {
                var data = (int)Math.Min(_remaining, end - i);
                ForwardData(buffer, i, data);
                i += data;
                _remaining -= data;
                if (_remaining == 0)
                    _state = ParserState.DataReturn;
            }
            else
            {
                Step(buffer, buffer[i], i + 1);
                i++;
            }
        }

        start = Math.Max(_outStart, 0);
        length = _outStart < 0 ? 0 : _outEnd - _outStart;
        return i - at;
    }

    private void Step(Span<byte> buffer, byte next, int position)
    {
        switch (_state)
        {
            case ParserState.Size:
                ParseSize(next);
                break;
            case ParserState.Extension:
                if (next == '\r')
                    _state = ParserState.SizeLineFeed;
                else if ((next < ' ' && next != '\t') || next == 0x7F || ++_extension > MaxExtensionBytes)
                    _state = ParserState.Invalid;
                break;
            case ParserState.SizeLineFeed:
                if (next == '\n')
                    EndSize(buffer, position);
                else
                    _state = ParserState.Invalid;
                break;
            case ParserState.DataReturn:
                _state = next == '\r' ? ParserState.DataLineFeed : ParserState.Invalid;
                break;
            case ParserState.DataLineFeed:
                _state = next == '\n' ? ParserState.Size : ParserState.Invalid;
                _digits = 0;
                if (next == '\n' && !Decodes)
                    Emit(buffer, "\r\n"u8, position);
                break;
            case ParserState.Trailer:
                ParseTrailer(buffer, next, position);
                break;
        }
    }

    private void ParseSize(byte next)
    {
        var digit = next switch
        {
            >= (byte)'0' and <= (byte)'9' => next - '0',
            >= (byte)'a' and <= (byte)'f' => next - 'a' + 10,
            >= (byte)'A' and <= (byte)'F' => next - 'A' + 10,
            _ => -1,
        };
        if (digit >= 0)
        {
            _remaining = _digits == 0 ? digit : (_remaining << 4) | (uint)digit;
            if (++_digits > MaxSizeDigits)
                _state = ParserState.Invalid;
            return;
        }

        _extension = 0;
        if (_digits == 0)
            _state = ParserState.Invalid;
        else if (next == '\r')
            _state = ParserState.SizeLineFeed;
        else
            _state = next is (byte)';' or (byte)' ' or (byte)'\t' ? ParserState.Extension : ParserState.Invalid;
    }

    private void EndSize(Span<byte> buffer, int position)
    {
        if (!Decodes)
        {
            Span<byte> line = stackalloc byte[MaxSizeDigits + 2];
            Utf8Formatter.TryFormat(_remaining, line, out var digits, new System.Buffers.StandardFormat('x'));
            "\r\n"u8.CopyTo(line[digits..]);
            Emit(buffer, line[..(digits + 2)], position);
        }

        ContentLength += _remaining;
        _state = _remaining == 0 ? ParserState.Trailer : ParserState.Data;
    }

    private void ParseTrailer(Span<byte> buffer, byte next, int position)
    {
        switch (_trailers!.Add(next))
        {
            case HeadError.Incomplete:
                break;
            case HeadError.None:
                if (!Decodes)
                    Emit(buffer, _trailers.Forwarded, position);
                _state = ParserState.Done;
                break;
            default:
                _state = ParserState.Invalid;
                break;
        }
    }

    private void ForwardData(Span<byte> buffer, int at, int count)
    {
        if (_outEnd < 0)
            _outStart = _outEnd = at;
        else if (_outEnd != at)
            buffer.Slice(at, count).CopyTo(buffer[_outEnd..]);
        _outEnd += count;
    }

    /// <summary>
    /// Writes canonical text in place of the input that ends at the given position. The text is never longer than that input, unless part
    /// of the input came from an earlier read.
    /// </summary>
    private void Emit(Span<byte> buffer, ReadOnlySpan<byte> text, int position)
    {
        if (_outEnd < 0)
            _outStart = _outEnd = position - text.Length;
        text.CopyTo(buffer[_outEnd..]);
        _outEnd += text.Length;
    }
}

/// <summary>A reusable <see cref="ChunkFilter"/> with storage for trailers.</summary>
internal sealed class ChunkedBody
{
    private readonly TrailerFields _trailers = new();

    public ChunkFilter Filter;

    /// <summary>The trailer fields and the empty line after them, once the body is complete.</summary>
    public ReadOnlySpan<byte> Trailers => _trailers.Forwarded;

    /// <param name="decodes">See <see cref="ChunkFilter"/>.</param>
    public void Begin(bool decodes) => Filter = new ChunkFilter(decodes, _trailers);

    /// <summary>Outputs only the content from now on.</summary>
    /// <param name="output">All output so far, which is decoded in place.</param>
    /// <returns>The length of the decoded output.</returns>
    public int StartDecoding(Span<byte> output)
    {
        Filter.Decodes = true;
        var length = 0;
        for (var rest = output; Utf8Parser.TryParse(rest, out long size, out var digits, 'x') && size > 0;)
        {
            rest = rest[(digits + 2)..];
            var count = (int)Math.Min(size, rest.Length);
            rest[..count].CopyTo(output[length..]);
            length += count;
            rest = rest[Math.Min(count + 2, rest.Length)..];
        }

        return length;
    }
}
