namespace HaActors.Net.Wire.Http1;

/// <summary>The result of parsing a message head.</summary>
internal enum HeadError
{
    /// <summary>The head is complete and valid.</summary>
    None,

    /// <summary>The head is valid so far, but its end has not arrived.</summary>
    Incomplete,

    /// <summary>A line that ends in LF without CR before it (RFC 9112 section 2.2).</summary>
    BareLineFeed,

    /// <summary>The first line is not a valid HTTP/1 start line (RFC 9112 sections 3 and 4).</summary>
    BadStartLine,

    /// <summary>The request target is in none of the forms that its method allows (RFC 9112 section 3.2).</summary>
    BadTarget,

    /// <summary>HTTP of another major version (RFC 9110 section 15.6.6).</summary>
    UnknownVersion,

    /// <summary>A method that a gateway cannot serve: CONNECT.</summary>
    UnknownMethod,

    /// <summary>A field line continued on the next one (RFC 9112 section 5.2).</summary>
    FoldedField,

    /// <summary>White space between the name of a field and the colon (RFC 9112 section 5.1).</summary>
    SpaceBeforeColon,

    /// <summary>A field name is empty or not a token, or the colon is missing (RFC 9112 section 5).</summary>
    BadFieldName,

    /// <summary>A control character in the value of a field (RFC 9110 section 5.5).</summary>
    BadFieldValue,

    /// <summary>Host is missing, repeated or invalid (RFC 9112 section 3.2).</summary>
    BadHost,

    /// <summary>Content-Length is not a number, or has conflicting values (RFC 9112 section 6.3).</summary>
    BadContentLength,

    /// <summary>Transfer-Encoding leaves the length undetermined, or is used in HTTP/1.0 (RFC 9112 sections 6.1 and 6.3).</summary>
    BadTransferEncoding,

    /// <summary>A transfer coding other than chunked (RFC 9112 section 6.1).</summary>
    UnknownTransferCoding,

    /// <summary>Both Content-Length and Transfer-Encoding (RFC 9112 section 6.3).</summary>
    AmbiguousLength,

    /// <summary>Connection lists more options than any real client sends.</summary>
    BadConnection,

    /// <summary>The head has too many fields or is longer than a buffer.</summary>
    TooLarge,

    /// <summary>The request target alone is longer than a buffer.</summary>
    TargetTooLong,
}

internal static class HeadErrors
{
    /// <summary>The response status for an invalid request.</summary>
    public static int ToStatusCode(this HeadError error) => error switch
    {
        HeadError.UnknownVersion => 505,
        HeadError.UnknownMethod or HeadError.UnknownTransferCoding => 501,
        HeadError.TooLarge => 431,
        HeadError.TargetTooLong => 414,
        _ => 400,
    };

    /// <summary>What is wrong with a server's response, for the log and for checks.</summary>
    public static string DescribeResponse(this HeadError error) => error switch
    {
        HeadError.Incomplete or HeadError.TooLarge => "the header section is larger than ha.node.bufsize or has too many fields",
        HeadError.BadStartLine => "the status line is malformed",
        HeadError.SpaceBeforeColon => "a header name is followed by white space",
        HeadError.BadFieldName or HeadError.FoldedField => "a header name is malformed",
        HeadError.BadFieldValue => "a header value contains a control character",
        HeadError.BadContentLength => "Content-Length is not a number, or has different values",
        HeadError.BadTransferEncoding => "Transfer-Encoding is repeated, does not end in chunked, or is sent with HTTP/1.0",
        HeadError.AmbiguousLength => "the message has both Content-Length and Transfer-Encoding, and is forwarded without Content-Length",
        HeadError.BadConnection => "Connection has too many options",
        _ => "the head is malformed",
    };
}
