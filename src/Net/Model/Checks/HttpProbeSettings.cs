using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Net.Model.Checks;

/// <summary>An HTTP request and the expected response (<c>type = http</c> or <c>https</c>; HAProxy <c>option httpchk</c>).</summary>
/// <param name="Method">Token, such as GET, HEAD, OPTIONS.</param>
/// <param name="Uri">The request target.</param>
/// <param name="Host">Host header; null: the server's host, or none in a bare request.</param>
/// <param name="Statuses">The statuses that count as success; not empty.</param>
/// <param name="Tls">Null: plain http.</param>
public sealed record HttpProbeSettings(
    string Method, RequestUrl Uri, string? Host, ImmutableArray<StatusRange> Statuses, TlsSettings? Tls = null) : ProbeSettings
{
    public CheckRequestForm RequestForm { get; init; }

    /// <summary>For the rehearsal of a migration: tolerates the faults of a response head that HAProxy's checks tolerate.</summary>
    internal bool ParsesLikeHaproxy { get; init; }

    /// <summary>Additional request headers, as "Name: value" (HAProxy <c>http-check send hdr</c>).</summary>
    public ImmutableArray<string> Headers { get; init; } = [];

    /// <summary>Body of the request; empty: none (HAProxy <c>http-check send body</c>).</summary>
    public string Body { get; init; } = "";

    /// <summary>Text that the response body must contain; empty accepts any body (HAProxy <c>http-check expect string</c>).</summary>
    public string ExpectedText { get; init; } = "";

    /// <summary>Further tests of the response body, all of which must pass.</summary>
    public ImmutableArray<BodyTest> BodyTests { get; init; } = [];

    /// <summary>
    /// A pattern that must match in the response body, built with <see cref="RegexOptions.NonBacktracking"/>; null accepts any body
    /// (HAProxy <c>http-check expect rstring</c>).
    /// </summary>
    public Regex? ExpectedPattern { get; init; }

    /// <summary>Status 404 means that the server works but should get no new sessions (HAProxy <c>http-check disable-on-404</c>).</summary>
    public bool DrainsOn404 { get; init; }

    /// <summary>True if a plain check changes to TLS, without verification, for a server that does not accept plain HTTP.</summary>
    public bool DetectsTls { get; init; }

    /// <summary>True if the check tolerates a malformed response head that the proxy would reject.</summary>
    public bool AcceptsInvalidResponse { get; init; }

    /// <summary>The variables that select a script, if the request is sent through FastCGI. Otherwise empty.</summary>
    public ImmutableArray<PhpVariable> PhpVariables { get; init; } = [];

    /// <summary>Omits the headers and body, which may contain passwords.</summary>
    public override string ToString() => $"{(Tls is null ? "http" : "https")} {Method} {Uri}";
}

/// <summary>The version and the default headers of a check's request (<c>request-form</c>).</summary>
public enum CheckRequestForm
{
    /// <summary>HTTP/1.1 with Host, User-Agent and Accept.</summary>
    Standard,

    /// <summary>HTTP/1.0 with only the configured headers, as HAProxy sends by default.</summary>
    Bare10,

    /// <summary>HTTP/1.1 with only the configured headers.</summary>
    Bare11,
}

/// <summary>An inclusive range of HTTP status codes within 100-599.</summary>
public readonly record struct StatusRange(int Min, int Max);

/// <summary>A pattern that must match in a response body or, if negated, must not (HAProxy <c>http-check expect</c>).</summary>
public sealed record BodyTest(Regex Pattern, bool IsNegated);
