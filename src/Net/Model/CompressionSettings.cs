using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>Which answers are compressed on their way to clients that take it.</summary>
/// <param name="Codings">Best first; empty: none are (HAProxy <c>compression algo</c>).</param>
/// <param name="Types">Beginnings of Content-Type; empty: all but multipart and gRPC (HAProxy <c>compression type</c>).</param>
public sealed record CompressionSettings(ImmutableArray<ContentCoding> Codings, ImmutableArray<string> Types)
{
    public static readonly CompressionSettings None = new([], []);
}

/// <summary>How the content of an answer is compressed, RFC 9110 section 8.4.1.</summary>
public enum ContentCoding
{
    None,
    Gzip,
    Brotli,
}
