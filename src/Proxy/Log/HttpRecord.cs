using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

/// <summary>
/// The httplog fields of a request that <see cref="SessionRecord"/> does not have. Times are in milliseconds; -1 means that the step was
/// not reached.
/// </summary>
internal struct HttpRecord
{
    /// <summary>From the first byte of the request's head to its last (TR).</summary>
    public int RequestTime;

    /// <summary>The time from establishing the server connection to the last byte of the response head (HAProxy Tr).</summary>
    public int ResponseTime;

    /// <summary>The response status, or -1 if there was no response.</summary>
    public int Status;

    /// <summary>The bytes of the response that were sent to the client, with its head and after compression.</summary>
    public long SentBytes;

    /// <summary>True if the proxy itself responded because of a rule (HAProxy termination code L).</summary>
    public bool IsLocal;

    /// <summary>The port that the client connected to; 0 unless <see cref="LogFormat.NeedsPort"/>.</summary>
    public ushort Port;

    public CacheRecord Cache;

    public RequestId Id;

    public RequestCookieState ClientCookie;
    public ResponseCookieState ServerCookie;

    /// <summary>True if the frontend captures request headers, even if the message has none of them.</summary>
    public bool CapturesRequest;
    public bool CapturesResponse;

    /// <summary>The length of the request line, which is the first of the five parts of the record's text.</summary>
    public int LineLength;

    /// <summary>
    /// The length of the second part of the record's text: the captured request headers, separated by
    /// <see cref="RequestLogText.Separator"/>.
    /// </summary>
    public int RequestHeadersLength;

    /// <summary>The length of the third part of the record's text: the captured response headers.</summary>
    public int ResponseHeadersLength;

    /// <summary>The length of the fourth part of the record's text, which is described in <see cref="RequestDetails"/>.</summary>
    public int DetailsLength;

    /// <summary>The length of the last part of the record's text: the <see cref="SiteFields"/>.</summary>
    public int FieldsLength;

    public readonly int TextLength => LineLength + RequestHeadersLength + ResponseHeadersLength + DetailsLength + FieldsLength;

    public readonly ReadOnlySpan<byte> RequestHeaders(ReadOnlySpan<byte> text) => text.Slice(LineLength, RequestHeadersLength);

    public readonly ReadOnlySpan<byte> ResponseHeaders(ReadOnlySpan<byte> text) =>
        text.Slice(LineLength + RequestHeadersLength, ResponseHeadersLength);

    public readonly ReadOnlySpan<byte> Details(ReadOnlySpan<byte> text) =>
        text.Slice(TextLength - FieldsLength - DetailsLength, DetailsLength);

    public readonly ReadOnlySpan<byte> Fields(ReadOnlySpan<byte> text) => text.Slice(TextLength - FieldsLength, FieldsLength);
}

/// <summary>The state of the client's persistence cookie (HAProxy configuration.txt, section 8.5, third character).</summary>
internal enum RequestCookieState
{
    /// <summary>The backend does not use cookie persistence.</summary>
    NotUsed,
    None,

    /// <summary>The cookie does not name a known server.</summary>
    Invalid,

    /// <summary>The cookie's server was unavailable.</summary>
    Down,
    Valid,
}

/// <summary>The action taken on the persistence cookie in the response (the fourth character of HAProxy's termination state).</summary>
internal enum ResponseCookieState
{
    NotUsed,
    None,
    Inserted,
    Prefixed,
    Preserved,
}

/// <summary>HAProxy's log characters for the cookie states.</summary>
internal static class CookieCode
{
    public static byte ToLogCharacter(RequestCookieState cookie) => "-NIDV"u8[(int)cookie];

    public static byte ToLogCharacter(ResponseCookieState cookie) => "-NIRP"u8[(int)cookie];
}
