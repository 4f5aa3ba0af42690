using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Log;

/// <summary>Holds the request line and captured headers for the log while a request is in progress. Used by one thread.</summary>
internal sealed class RequestLogText
{
    public const int MaxLength = MaxLineLength + (2 * MaxHeadersLength) + MaxDetailsLength;

    /// <summary>Separates captured values. No value can contain it.</summary>
    public const byte Separator = (byte)'\n';

    private const int MaxLineLength = 1024;       // HAProxy's REQURI_LEN, include/haproxy/defaults.h
    private const int VersionLength = 9;          // " HTTP/1.1"
    private const int MaxHeadersLength = 1024;
    private const int MaxDetailsLength = (RequestDetails.MaxHeaders + 1) * (RequestDetails.MaxValueLength + 1);

    private readonly byte[] _bytes = new byte[MaxLength];

    public int LineLength { get; private set; }

    public int RequestHeadersLength { get; private set; }

    public int ResponseHeadersLength { get; private set; }

    public int DetailsLength { get; private set; }

    public bool HasValues { get; private set; }

    /// <param name="line">The request line without CRLF. It is truncated if too long.</param>
    /// <param name="keepsVersion">True to truncate the target instead of the end of the line.</param>
    public void Begin(ReadOnlySpan<byte> line, bool keepsVersion)
    {
        LineLength = Math.Min(line.Length, MaxLineLength);
        RequestHeadersLength = ResponseHeadersLength = DetailsLength = 0;
        HasValues = false;
        line[..LineLength].CopyTo(_bytes);
        if (keepsVersion && line.Length > LineLength)
            line[^VersionLength..].CopyTo(_bytes.AsSpan(LineLength - VersionLength));
    }

    // Captures the request details. They are stored at the end of the buffer until the length of the response headers is known.
    public void AddDetails(HeaderCaptures headers, RequestHead head, ReadOnlySpan<byte> bytes) =>
        DetailsLength = headers.Write(head, bytes, _bytes.AsSpan(^MaxDetailsLength));

    /// <summary>Appends the values of the format, each after a separator, to the headers of <see cref="AddDetails"/>.</summary>
    public void AddValues(ReadOnlySpan<byte> values)
    {
        HasValues = true;
        if (DetailsLength > 0 && values.TryCopyTo(_bytes.AsSpan(^MaxDetailsLength)[DetailsLength..]))
            DetailsLength += values.Length;
    }

    /// <summary>Returns the request line, the captured request and response headers, and the details. Call it once per request.</summary>
    /// <param name="user">The authenticated user, or empty.</param>
    public ReadOnlySpan<byte> Complete(ReadOnlySpan<byte> user)
    {
        var start = LineLength + RequestHeadersLength + ResponseHeadersLength;
        if (DetailsLength > 0)
        {
            var details = new HeadWriter(_bytes.AsSpan(start));
            details.Add(_bytes.AsSpan(^MaxDetailsLength)[..DetailsLength]);
            details.Add(Separator);
            details.Add(user[..Math.Min(user.Length, RequestDetails.MaxValueLength)]);
            DetailsLength = details.Length;
        }

        return _bytes.AsSpan(0, start + DetailsLength);
    }

    public void AddRequest(HeaderCaptures captures, MessageHead head, ReadOnlySpan<byte> bytes) =>
        RequestHeadersLength = captures.Write(head, bytes, _bytes.AsSpan(LineLength, MaxHeadersLength));

    public void AddResponse(HeaderCaptures captures, MessageHead head, ReadOnlySpan<byte> bytes) =>
        ResponseHeadersLength = captures.Write(head, bytes, _bytes.AsSpan(LineLength + RequestHeadersLength, MaxHeadersLength));
}
