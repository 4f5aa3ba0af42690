using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The <c>cors</c> block of a site or path: what scripts of other origins may send and read.</summary>
/// <param name="Origins">As browsers serialize them, <c>SCHEME://*.DOMAIN</c>, or only <see cref="Any"/>. Empty turns CORS off.</param>
public sealed record CorsSettings(ImmutableArray<string> Origins)
{
    /// <summary>Stands for all origins, methods or headers.</summary>
    public const string Any = "*";

    public ImmutableArray<string> Methods { get; init; } = [];

    /// <summary>The request headers that a script may set.</summary>
    public ImmutableArray<string> AllowedHeaders { get; init; } = [];

    /// <summary>The response headers that a script may read, beside the safelisted ones.</summary>
    public ImmutableArray<string> ExposedHeaders { get; init; } = [];

    /// <summary>True if requests may carry cookies and the browser's passwords.</summary>
    public bool AllowsCredentials { get; init; }

    /// <summary>How long a browser may reuse the response to a preflight.</summary>
    public TimeSpan MaxAge { get; init; }
}
