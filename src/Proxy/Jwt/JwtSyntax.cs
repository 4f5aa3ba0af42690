namespace HaActors.Proxy.Jwt;

/// <summary>Validates the values that the key <c>jwt</c> and the action share. Each method throws FormatException for bad input.</summary>
public static class JwtSyntax
{
    private const int MaxLength = 1024;

    public static bool IsHttpsUrl(string text) =>
        text.Length <= MaxLength && Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "https", UserInfo: "" };

    /// <summary>For an issuer, an audience or the value of a claim.</summary>
    public static string ValidateText(string text) => text.Length is > 0 and <= MaxLength && !text.Any(char.IsControl)
        ? text
        : throw new FormatException($"must be a text of 1-{MaxLength} characters");

    /// <summary>RFC 6749 section 3.3.</summary>
    public static string ValidateScope(string text) => IsWord(text, except: "\"\\")
        ? text
        : throw new FormatException("a scope must be one word of ASCII without double quotes or backslashes");

    public static string ValidateClaim(string name) => IsWord(name, except: "\"'%()[]{},")
        ? name
        : throw new FormatException("a claim must be named in ASCII without spaces, quotes, commas or brackets, as in sub");

    private static bool IsWord(string text, string except) =>
        text.Length is > 0 and <= 256 && text.All(character => character is > ' ' and <= '~' && !except.Contains(character));
}
