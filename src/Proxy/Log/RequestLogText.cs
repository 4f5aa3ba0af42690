using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Log;

/// <summary>Holds the request line and captured headers for the log while a request is in progress. Used by one thread.</summary>
internal sealed class RequestLogText
{
    /// <summary>The size of an instance until it first has the fields of a site.</summary>
    public const int UsualLength = DetailsStart + MaxDetailsLength;

    public const int MaxLength = UsualLength + SiteFields.MaxLength;

    /// <summary>Separates captured values. No value can contain it.</summary>
    public const byte Separator = (byte)'\n';

    private const int MaxLineLength = 1024;       // HAProxy's REQURI_LEN, include/haproxy/defaults.h
    private const int VersionLength = 9;          // " HTTP/1.1"
    private const int MaxHeadersLength = 1024;
    private const int MaxDetailsLength = (RequestDetails.MaxHeaders + 1) * (RequestDetails.MaxValueLength + 1);
    private const int DetailsStart = MaxLineLength + (2 * MaxHeadersLength);

    // The details and the fields stay at fixed offsets until the length of the response headers is known.
    private byte[] _bytes = new byte[UsualLength];

    public int LineLength { get; private set; }

    public int RequestHeadersLength { get; private set; }

    public int ResponseHeadersLength { get; private set; }

    public int DetailsLength { get; private set; }

    public int FieldsLength { get; private set; }

    public bool HasValues { get; private set; }

    private Span<byte> Details => _bytes.AsSpan(DetailsStart, MaxDetailsLength);

    /// <param name="line">The request line without CRLF. It is truncated if too long.</param>
    /// <param name="keepsVersion">True to truncate the target instead of the end of the line.</param>
    public void Begin(ReadOnlySpan<byte> line, bool keepsVersion)
    {
        LineLength = Math.Min(line.Length, MaxLineLength);
        RequestHeadersLength = ResponseHeadersLength = DetailsLength = FieldsLength = 0;
        HasValues = false;
        line[..LineLength].CopyTo(_bytes);
        if (keepsVersion && line.Length > LineLength)
            line[^VersionLength..].CopyTo(_bytes.AsSpan(LineLength - VersionLength));
    }

    public void AddDetails(HeaderCaptures headers, RequestHead head, ReadOnlySpan<byte> bytes) =>
        DetailsLength = headers.Write(head, bytes, Details);

    /// <summary>Appends the values of the format and the user to the headers of <see cref="AddDetails"/>.</summary>
    /// <param name="values">Each after a separator.</param>
    /// <param name="user">The verified user, or empty.</param>
    public void AddValues(ReadOnlySpan<byte> values, ReadOnlySpan<byte> user)
    {
        HasValues = true;
        if (DetailsLength == 0)
            return;
        var writer = new HeadWriter(Details[DetailsLength..]);
        writer.Add(values);
        writer.Add(Separator);
        RequestDetails.AddValue(ref writer, user);
        DetailsLength += writer.Length;
    }

    /// <param name="fields">See <see cref="SiteFields"/>.</param>
    public void AddFields(ReadOnlySpan<byte> fields)
    {
        Array.Resize(ref _bytes, MaxLength);
        fields.CopyTo(_bytes.AsSpan(UsualLength));
        FieldsLength = fields.Length;
    }

    /// <summary>Replaces one header of <see cref="AddDetails"/>.</summary>
    public void ReplaceDetail(int index, ReadOnlySpan<byte> value) =>
        DetailsLength += Replace(Details, DetailsLength, MaxDetailsLength, index, value);

    /// <summary>Replaces one header of <see cref="AddRequest"/>.</summary>
    public void ReplaceRequestHeader(int index, ReadOnlySpan<byte> value) => RequestHeadersLength += Replace(
        _bytes.AsSpan(LineLength, 2 * MaxHeadersLength), RequestHeadersLength, MaxHeadersLength, index, value);

    /// <summary>Returns the request line, the captured headers, the details and the fields. Call it once per request.</summary>
    public ReadOnlySpan<byte> Complete()
    {
        if (!HasValues)
            AddValues(default, default);
        var start = LineLength + RequestHeadersLength + ResponseHeadersLength;
        Details[..DetailsLength].CopyTo(_bytes.AsSpan(start));
        _bytes.AsSpan(UsualLength, FieldsLength).CopyTo(_bytes.AsSpan(start + DetailsLength));
        return _bytes.AsSpan(0, start + DetailsLength + FieldsLength);
    }

    public void AddRequest(HeaderCaptures captures, MessageHead head, ReadOnlySpan<byte> bytes) =>
        RequestHeadersLength = captures.Write(head, bytes, _bytes.AsSpan(LineLength, MaxHeadersLength));

    public void AddResponse(HeaderCaptures captures, MessageHead head, ReadOnlySpan<byte> bytes) =>
        ResponseHeadersLength = captures.Write(head, bytes, _bytes.AsSpan(LineLength + RequestHeadersLength, MaxHeadersLength));

    /// <summary>Replaces one of the values at the start of an area, and moves all that follows it. Returns the change in length.</summary>
    private static int Replace(Span<byte> area, int length, int maxLength, int index, ReadOnlySpan<byte> value)
    {
        foreach (var range in ((ReadOnlySpan<byte>)area[..length]).Split(Separator))
        {
            if (index-- > 0)
                continue;
            var (start, oldLength) = range.GetOffsetAndLength(length);
            value = value[..Math.Min(value.Length, maxLength - length + oldLength)];
            var growth = value.Length - oldLength;
            area[(start + oldLength)..^Math.Max(growth, 0)].CopyTo(area[(start + value.Length)..]);
            value.CopyTo(area[start..]);
            return growth;
        }

        return 0;
    }
}
