using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Config.Nodes;

/// <summary>An entry of <c>ha.admin.http.tokens</c>: a bearer token of the REST API.</summary>
/// <param name="Name">Identifies the client in events.</param>
public sealed record ApiToken(string Name, string Secret, PbmLevel Level)
{
    public override string ToString() => Name;
}

/// <summary>Reads <c>ha.admin.http.tokens</c>.</summary>
internal static partial class ApiTokenReader
{
    private const string SecretRule = "must be 20-200 letters, digits or -._~+/=; create one with openssl rand -hex 32";

    private static readonly Dictionary<string, PbmLevel> Levels = new()
    {
        ["user"] = PbmLevel.User,
        ["deploy"] = PbmLevel.Deploy,
        ["operator"] = PbmLevel.Operator,
        ["admin"] = PbmLevel.Admin,
    };

    public static ImmutableArray<ApiToken> Read(Section http, bool isListening)
    {
        List<ApiToken> tokens = [];
        foreach (var (name, block) in http.GetEntries(ConfigSchema.ApiTokens))
        {
            var entry = new Section(http.Reading, block);
            var token = new ApiToken(name, entry.GetMatchingText("secret", SecretPattern(), SecretRule), entry.GetChoice("level", Levels));
            entry.RejectUnknownKeys();
            if (!isListening)
                http.Reading.Fail(block, "needs ha.admin.http.bind");
            if (tokens.Find(other => other.Secret == token.Secret) is { Secret.Length: > 0 } same)
                http.Reading.Fail(block, $"must not have the same secret as {same.Name}");
            tokens.Add(token);
        }

        return [.. tokens];
    }

    // The characters of RFC 6750 section 2.1.
    [GeneratedRegex(@"^[A-Za-z0-9._~+/=-]{20,200}\z")]
    private static partial Regex SecretPattern();
}
