using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Config.Nodes;

/// <summary>An entry of <c>ha.admin.http.tokens</c>: a bearer token of the REST API.</summary>
/// <param name="Name">Identifies the client in events.</param>
public sealed record ApiToken(string Name, string Secret, PbmLevel Level)
{
    /// <summary>The sites to which the token is limited.</summary>
    public ImmutableArray<string> Sites { get; init; } = [];

    /// <summary>The services and frontends to which the token is limited.</summary>
    public ImmutableArray<string> Services { get; init; } = [];

    public bool IsLimited => !Sites.IsEmpty || !Services.IsEmpty;

    /// <summary>Compares the lists by content.</summary>
    public bool Equals(ApiToken? other) => other is not null && (Name, Secret, Level) == (other.Name, other.Secret, other.Level)
        && Sites.SequenceEqual(other.Sites) && Services.SequenceEqual(other.Services);

    public override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);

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
            var token = new ApiToken(name, entry.GetMatchingText("secret", SecretPattern(), SecretRule), entry.GetChoice("level", Levels))
            {
                Sites = ReadNames(entry, "sites"),
                Services = ReadNames(entry, "services"),
            };
            if (token is { IsLimited: true, Level: not PbmLevel.Deploy })
                http.Reading.Fail(block, "needs level = deploy to be limited to sites or services");
            entry.RejectUnknownKeys();
            if (!isListening)
                http.Reading.Fail(block, "needs ha.admin.http.bind");
            if (tokens.Find(other => other.Secret == token.Secret) is { Secret.Length: > 0 } same)
                http.Reading.Fail(block, $"must not have the same secret as {same.Name}");
            tokens.Add(token);
        }

        return [.. tokens];
    }

    // The names are not compared with the sites, because a node's own file must not block a change of the shared configuration.
    private static ImmutableArray<string> ReadNames(Section entry, string key)
    {
        if (entry.Find(key) is not { } value)
            return [];
        ImmutableArray<string> names = [.. entry.GetList(key).Select(name => name.Text)];
        if (names.IsEmpty || names.Any(name => name.Length == 0 || name.Contains('/')))
            entry.Reading.Fail(value, "must have at least one name, without a path");
        return names;
    }

    // The characters of RFC 6750 section 2.1.
    [GeneratedRegex(@"^[A-Za-z0-9._~+/=-]{20,200}\z")]
    private static partial Regex SecretPattern();
}
