using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>Which responses are compressed for clients that accept it.</summary>
/// <param name="Codings">In order of preference; empty disables compression (HAProxy <c>compression algo</c>).</param>
/// <param name="Types">Content-Type prefixes; empty for all except multipart and gRPC (HAProxy <c>compression type</c>).</param>
public sealed record CompressionSettings(ImmutableArray<ContentCoding> Codings, ImmutableArray<string> Types)
{
    public static readonly CompressionSettings None = new([], []);

    /// <summary>The coding that wins a tie for a stored copy. Null if the operator has chosen the order of the codings.</summary>
    public ContentCoding? PreferredForCopies { get; init; }
}

/// <summary>The content coding of a response, RFC 9110 section 8.4.1.</summary>
public enum ContentCoding
{
    None,
    Gzip,
    Brotli,
    Zstandard,
}
