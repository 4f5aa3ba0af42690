using System.Text.RegularExpressions;

namespace HaActors.Config.Values;

/// <summary>Validates HTTP tokens and header names.</summary>
internal static partial class HttpNames
{
    // Rules must not change these headers, because the recipient would then see different message framing or a different host than the
    // proxy did.
    private static readonly HashSet<string> Framing = new(StringComparer.OrdinalIgnoreCase)
        { "Content-Length", "Transfer-Encoding", "Connection", "Keep-Alive", "Upgrade", "Trailer", "TE", "Expect" };

    /// <summary>RFC 9110 section 5.6.2.</summary>
    public static bool IsToken(string name) => TokenPattern().IsMatch(name);

    /// <summary>True for headers that the proxy manages, because they control message framing and the connection.</summary>
    public static bool IsFramingHeader(string name) => Framing.Contains(name);

    [GeneratedRegex(@"^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,200}\z")]
    private static partial Regex TokenPattern();
}
