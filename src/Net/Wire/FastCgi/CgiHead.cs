using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Wire.FastCgi;

/// <summary>The head of a script's output (RFC 3875 section 6). <see cref="ResponseHead"/> validates its HTTP form.</summary>
internal readonly ref struct CgiHead
{
    /// <summary>The bytes that <see cref="WriteHttp"/> adds at most.</summary>
    public const int MaxGrowth = 128;

    private readonly ReadOnlySpan<byte> _fields;
    private readonly ReadOnlySpan<byte> _status;
    private readonly bool _hasLength;

    public CgiHead(ReadOnlySpan<byte> output)
    {
        var hasLocation = false;
        for (var rest = output; Length == 0 && TakeLine(ref rest) is { IsEmpty: false } line;)
        {
            hasLocation |= IsNamed(line, "location:"u8);
            _hasLength |= IsNamed(line, "content-length:"u8);
            if (IsNamed(line, "status:"u8))
                _status = line["status:".Length..].Trim(" \t\r\n"u8);
            if (line is [_] or [(byte)'\r', _])
            {
                Length = output.Length - rest.Length;
                _fields = output[..(Length - line.Length)];
            }
        }

        if (_status.IsEmpty)
            _status = hasLocation ? "302 Found"u8 : "200 OK"u8;
    }

    /// <summary>Includes the empty line; 0 if the head is incomplete.</summary>
    public int Length { get; }

    /// <summary>A script has only one head, so it cannot send an interim response or switch protocols.</summary>
    public bool IsFinal => Length > 0 && _status[0] != '1';

    /// <summary>True if the head alone determines where the body ends.</summary>
    public bool DelimitsBody => _hasLength || _status.StartsWith("204"u8) || _status.StartsWith("304"u8);

    /// <param name="bodyLength">Null if it is not known yet.</param>
    public void WriteHttp(scoped ref HeadWriter writer, int? bodyLength)
    {
        writer.Add("HTTP/1.1 "u8);
        writer.Add(_status);
        writer.Add(_status.Length == 3 ? " \r\n"u8 : "\r\n"u8);
        for (var rest = _fields; TakeLine(ref rest) is { IsEmpty: false } line;)
        {
            if (!IsNamed(line, "status:"u8) && !IsNamed(line, "transfer-encoding:"u8))
                writer.Add(line);
        }

        if (DelimitsBody)
        {
            writer.Add("\r\n"u8);
        }
        else if (bodyLength is { } length)
        {
            writer.Add("Content-Length: "u8);
            writer.Add(length);
            writer.Add("\r\n\r\n"u8);
        }
        else
        {
            writer.Add("Transfer-Encoding: chunked\r\n\r\n"u8);
        }
    }

    private static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> text)
    {
        var line = text[..(text.IndexOf((byte)'\n') + 1)];
        text = text[line.Length..];
        return line;
    }

    private static bool IsNamed(ReadOnlySpan<byte> line, ReadOnlySpan<byte> name) =>
        line.Length > name.Length && line[name.Length - 1] == ':' && Ascii.EqualsIgnoreCase(line[..name.Length], name);
}
