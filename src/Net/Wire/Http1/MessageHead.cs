using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>How the end of a body is determined (RFC 9112 section 6.3).</summary>
internal enum BodyKind : byte
{
    None,
    Length,
    Chunked,
    UntilClose,
}

/// <summary>
/// The fields of a message head, as offsets into a buffer that the caller owns. Nothing is copied or allocated. Reused for successive
/// messages on one thread.
/// </summary>
/// <param name="isResponse">
/// True for responses, which may use bare LF, folded lines and a repeated length in one field (RFC 9112 sections 2.2, 5.2 and 6.3). In
/// requests these are errors.
/// </param>
internal abstract class MessageHead(bool isResponse)
{
    /// <summary>The maximum number of fields, the same as HAProxy's tune.http.maxhdr.</summary>
    public const int MaxFields = 101;

    // The limit on options in the Connection header. Real clients send one to three. Each option is compared with every field, so a head
    // full of them would cost milliseconds.
    private const int MaxConnectionOptions = 16;

    private readonly HeadField[] _fields = new HeadField[MaxFields];
    private int _count;

    public Span<HeadField> Fields => _fields.AsSpan(0, _count);

    /// <summary>The length of the head, including the empty line.</summary>
    public int Length { get; private set; }

    /// <summary>Where the field lines begin.</summary>
    public int FieldsStart { get; protected set; }

    /// <summary>True if some line cannot be forwarded verbatim and must be rewritten from its name and value.</summary>
    public bool NeedsReformatting { get; protected set; }

    public bool IsHttp10 { get; protected set; }

    public BodyKind Body { get; protected set; }

    /// <summary>Valid for <see cref="BodyKind.Length"/>.</summary>
    public long ContentLength { get; protected set; }

    /// <summary>Whether the sender keeps its connection open after this message, RFC 9112 section 9.3.</summary>
    public bool KeepsAlive { get; protected set; }

    /// <summary>True if the message has both an Upgrade header and the <c>upgrade</c> option in its Connection header.</summary>
    public bool RequestsUpgrade { get; private set; }

    /// <summary>True if the message has a Date header.</summary>
    public bool HasDate { get; private set; }

    protected bool HasContentLength { get; private set; }

    protected bool HasTransferEncoding { get; private set; }

    public ReadOnlySpan<byte> GetValue(ReadOnlySpan<byte> bytes, in HeadField field) => bytes.Slice(field.ValueStart, field.ValueLength);

    /// <summary>Finds the first field with the name that is not dropped.</summary>
    public bool TryFind(FieldName name, out int index)
    {
        for (index = 0; index < _count; index++)
        {
            if (_fields[index].Name == name && !_fields[index].Dropped)
                return true;
        }

        return false;
    }

    /// <summary>True if the field has the given lowercase name.</summary>
    public static bool IsNamed(ReadOnlySpan<byte> bytes, in HeadField field, ReadOnlySpan<byte> name) =>
        field.NameLength == name.Length && Ascii.EqualsIgnoreCase(bytes.Slice(field.Start, field.NameLength), name);

    /// <summary>Parses field lines up to the empty line.</summary>
    /// <param name="bytes">From the first byte of the message on.</param>
    /// <param name="start">Where the field lines begin.</param>
    protected HeadError ParseFields(Span<byte> bytes, int start)
    {
        _count = 0;
        FieldsStart = start;
        var at = start;
        while (true)
        {
            var length = bytes[at..].IndexOf((byte)'\n');
            if (length < 0)
                return ValidatePartialLine(bytes[at..], isResponse && _count > 0);
            var end = at + length + 1;
            var isBare = length == 0 || bytes[end - 2] != '\r';
            if (isBare && !isResponse)
                return HeadError.BareLineFeed;
            NeedsReformatting |= isBare;
            var text = isBare ? length : length - 1;
            if (text == 0)
            {
                Length = end;
                return HeadError.None;
            }

            var error = HeadSyntax.IsWhiteSpace(bytes[at]) && isResponse && _count > 0
                ? Unfold(bytes, at, at + text, end)
                : ParseField(bytes, at, at + text, end);
            if (error != HeadError.None)
                return error;
            at = end;
        }
    }

    /// <summary>Determines keep-alive and body framing from the fields common to requests and responses.</summary>
    protected HeadError ReadFraming(ReadOnlySpan<byte> bytes)
    {
        HasContentLength = HasTransferEncoding = RequestsUpgrade = HasDate = false;
        ContentLength = 0;
        KeepsAlive = !IsHttp10;
        var hasUpgrade = false;
        var closes = false;
        var options = 0;
        for (var i = 0; i < _count; i++)
        {
            ref var field = ref _fields[i];
            var value = GetValue(bytes, field);
            var error = HeadError.None;
            switch (field.Name)
            {
                case FieldName.Connection:
                    error = ReadConnectionHeader(bytes, value, ref options, ref closes);
                    field.Dropped = true;
                    break;
                case FieldName.KeepAlive or FieldName.ProxyConnection or FieldName.Te or FieldName.Http2Settings:
                    field.Dropped = true;
                    break;
                case FieldName.Upgrade:
                    hasUpgrade = true;
                    break;
                case FieldName.Date:
                    HasDate = true;
                    break;
                case FieldName.ContentLength:
                    error = ReadContentLength(value, ref field);
                    break;
                case FieldName.TransferEncoding:
                    error = HasTransferEncoding ? HeadError.BadTransferEncoding : ReadTransferEncoding(value);
                    HasTransferEncoding = true;
                    break;
            }

            if (error != HeadError.None)
                return error;
        }

        KeepsAlive &= !closes;
        RequestsUpgrade &= hasUpgrade;
        if (!HasTransferEncoding)
            return HeadError.None;
        return IsHttp10 ? HeadError.BadTransferEncoding : HasContentLength ? HeadError.AmbiguousLength : HeadError.None;
    }

    /// <summary>Validates the value of Transfer-Encoding.</summary>
    protected abstract HeadError ReadTransferEncoding(ReadOnlySpan<byte> value);

    /// <summary>Drops every field of a name.</summary>
    public void DropFields(FieldName name)
    {
        for (var i = 0; i < _count; i++)
        {
            if (_fields[i].Name == name)
                _fields[i].Dropped = true;
        }
    }

    /// <summary>Sets the length of a body that replaces the received one. The caller writes the new Content-Length.</summary>
    public void ReplaceLength(long length)
    {
        DropFields(FieldName.ContentLength);
        ContentLength = length;
    }

    private HeadError ReadConnectionHeader(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> list, ref int options, ref bool closes)
    {
        while (HeadSyntax.TryReadElement(ref list, out var option))
        {
            if (option.IsEmpty)
                continue;
            if (++options > MaxConnectionOptions)
                return HeadError.BadConnection;
            if (Ascii.EqualsIgnoreCase(option, "close"u8))
                closes = true;
            else if (Ascii.EqualsIgnoreCase(option, "keep-alive"u8))
                KeepsAlive |= IsHttp10;
            else if (Ascii.EqualsIgnoreCase(option, "upgrade"u8))
                RequestsUpgrade = true;
            else
                DropHopByHopField(bytes, option);
        }

        return HeadError.None;
    }

    // Drops a field that the Connection header lists as hop-by-hop (RFC 9110 section 7.6.1). Fields that determine the meaning of the
    // message are kept even if the peer lists them.
    private void DropHopByHopField(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> option)
    {
        for (var i = 0; i < _count; i++)
        {
            ref var field = ref _fields[i];
            if (field.Name is FieldName.Other or FieldName.Forwarded or FieldName.XForwardedFor or FieldName.XForwardedProto
                or FieldName.Trailer
                && Ascii.EqualsIgnoreCase(bytes.Slice(field.Start, field.NameLength), option))
            {
                field.Dropped = true;
            }
        }
    }

    private HeadError ReadContentLength(ReadOnlySpan<byte> value, ref HeadField field)
    {
        if (isResponse && value.Contains((byte)','))
        {
            if (!HeadSyntax.AllElementsEqual(value, out var first))
                return HeadError.BadContentLength;
            value = value[..first];
            (field.ValueLength, NeedsReformatting) = (first, true);
        }

        if (!HeadSyntax.TryParseDigits(value, out var length))
            return HeadError.BadContentLength;
        if (HasContentLength)
        {
            if (length != ContentLength)
                return HeadError.BadContentLength;
            field.Dropped = true;
        }

        HasContentLength = true;
        ContentLength = length;
        return HeadError.None;
    }

    private HeadError ParseField(ReadOnlySpan<byte> bytes, int at, int textEnd, int end)
    {
        if (_count == MaxFields)
            return HeadError.TooLarge;
        var line = bytes[at..textEnd];
        var colon = line.IndexOfAnyExcept(HeadSyntax.Token);
        if (colon <= 0 || line[colon] != ':')
            return ClassifyNameError(line, colon);
        var rest = line[(colon + 1)..];
        if (rest.ContainsAny(HeadSyntax.Controls))
            return HeadError.BadFieldValue;
        var lead = 0;
        while (lead < rest.Length && HeadSyntax.IsWhiteSpace(rest[lead]))
            lead++;
        var length = rest.Length - lead;
        while (length > 0 && HeadSyntax.IsWhiteSpace(rest[lead + length - 1]))
            length--;
        ref var field = ref _fields[_count++];
        field.Start = at;
        field.NameLength = colon;
        field.ValueStart = at + colon + 1 + lead;
        field.ValueLength = length;
        field.End = end;
        field.Name = FieldNames.Identify(line[..colon]);
        field.Dropped = field.Removed = false;
        return HeadError.None;
    }

    private HeadError Unfold(Span<byte> bytes, int at, int textEnd, int end)
    {
        ref var field = ref _fields[_count - 1];
        ReadOnlySpan<byte> line = bytes[at..textEnd];
        if (line.ContainsAny(HeadSyntax.Controls))
            return HeadError.BadFieldValue;
        bytes[(bytes[at - 2] == '\r' ? at - 2 : at - 1)..at].Fill((byte)' ');
        field.End = end;
        ReadOnlySpan<byte> value = bytes[field.ValueStart..textEnd];
        field.ValueLength = value.TrimEnd(" \t"u8).Length;
        return HeadError.None;
    }

    /// <summary>Validates an incomplete line, so that invalid input is rejected early.</summary>
    private static HeadError ValidatePartialLine(ReadOnlySpan<byte> line, bool mayFold)
    {
        if (line.IsEmpty || line[0] == '\r' || (mayFold && HeadSyntax.IsWhiteSpace(line[0])))
            return HeadError.Incomplete;
        var colon = line.IndexOfAnyExcept(HeadSyntax.Token);
        return colon < 0 || (colon > 0 && line[colon] == ':') ? HeadError.Incomplete : ClassifyNameError(line, colon);
    }

    private static HeadError ClassifyNameError(ReadOnlySpan<byte> line, int nameEnd)
    {
        if (nameEnd < 0 || !HeadSyntax.IsWhiteSpace(line[nameEnd]))
            return HeadError.BadFieldName;
        return nameEnd == 0 ? HeadError.FoldedField : HeadError.SpaceBeforeColon;
    }
}
