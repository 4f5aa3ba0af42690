using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>Names of fields that the proxy itself reads or writes.</summary>
internal enum FieldName : byte
{
    Other,
    Host,
    Connection,
    ContentLength,
    TransferEncoding,
    Upgrade,
    Expect,
    KeepAlive,
    ProxyConnection,
    Te,
    Trailer,
    Cookie,
    SetCookie,
    Forwarded,
    XForwardedFor,
    XForwardedProto,
    Http2Settings,
    Date,
}

internal static class FieldNames
{
    /// <summary>Identifies a field name, ignoring case.</summary>
    public static FieldName Identify(ReadOnlySpan<byte> name) => name.Length switch
    {
        2 => MatchOrOther(name, "te"u8, FieldName.Te),
        4 => (name[0] | 0x20) == 'h' ? MatchOrOther(name, "host"u8, FieldName.Host) : MatchOrOther(name, "date"u8, FieldName.Date),
        6 => (name[0] | 0x20) == 'c' ? MatchOrOther(name, "cookie"u8, FieldName.Cookie) : MatchOrOther(name, "expect"u8, FieldName.Expect),
        7 => (name[0] | 0x20) == 'u'
            ? MatchOrOther(name, "upgrade"u8, FieldName.Upgrade)
            : MatchOrOther(name, "trailer"u8, FieldName.Trailer),
        9 => MatchOrOther(name, "forwarded"u8, FieldName.Forwarded),
        10 => (name[0] | 0x20) switch
        {
            'c' => MatchOrOther(name, "connection"u8, FieldName.Connection),
            'k' => MatchOrOther(name, "keep-alive"u8, FieldName.KeepAlive),
            's' => MatchOrOther(name, "set-cookie"u8, FieldName.SetCookie),
            _ => FieldName.Other,
        },
        14 => (name[0] | 0x20) == 'c'
            ? MatchOrOther(name, "content-length"u8, FieldName.ContentLength)
            : MatchOrOther(name, "http2-settings"u8, FieldName.Http2Settings),
        15 => MatchOrOther(name, "x-forwarded-for"u8, FieldName.XForwardedFor),
        16 => MatchOrOther(name, "proxy-connection"u8, FieldName.ProxyConnection),
        17 => (name[0] | 0x20) == 't'
            ? MatchOrOther(name, "transfer-encoding"u8, FieldName.TransferEncoding)
            : MatchOrOther(name, "x-forwarded-proto"u8, FieldName.XForwardedProto),
        _ => FieldName.Other,
    };

    private static FieldName MatchOrOther(ReadOnlySpan<byte> name, ReadOnlySpan<byte> known, FieldName which) =>
        Ascii.EqualsIgnoreCase(name, known) ? which : FieldName.Other;
}
