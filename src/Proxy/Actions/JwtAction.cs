using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Requires a valid JSON Web Token as the request's bearer token (RFC 6750).</summary>
public sealed record JwtAction(JwtSettings Settings) : LoginAction
{
    private const int MaxFileMegabytes = 1;

    public static ActionKeyword Keyword { get; } = new(
        "jwt issuer TEXT audience TEXT [keys URL|FILE] [secret-file FILE] [scope NAME] [claim NAME VALUE] [header NAME CLAIM]",
        "Requires a valid bearer token, like the site key jwt; audience, scope, claim and header may be repeated.",
        "jwt issuer https://login.example.com audience shop header X-Customer customer",
        Requests,
        Parse);

    public override LoginKinds LoginKind => LoginKinds.Token;

    public override KeySetSource? KeySource => Settings.Source;

    public override IEnumerable<string> ListIdentityHeaders() => Settings.Headers.Select(header => header.Name);

    /// <summary>Adds the source that a URL names, or the keys of a file.</summary>
    public static JwtSettings AddKeys(JwtSettings settings, string keys, IActionSyntax call)
    {
        if (JwtSyntax.IsHttpsUrl(keys))
            return settings with { Source = new KeySetSource(keys, IsIssuer: false) };
        return keys.StartsWith('/')
            ? AddFile(settings, keys, call, KeySetParser.ParseFile)
            : throw new FormatException("keys: must be an HTTPS URL or the absolute path of a file");
    }

    public static JwtSettings AddSecret(JwtSettings settings, string file, IActionSyntax call) => file.StartsWith('/')
        ? AddFile(settings, file, call, content => [KeySetParser.ParseSecret(content)])
        : throw new FormatException("secret-file: must be the absolute path of a file");

    /// <summary>For settings that name no keys.</summary>
    public static JwtSettings AddDiscovery(JwtSettings settings) => JwtSyntax.IsHttpsUrl(settings.Issuer)
        ? settings with { Source = new KeySetSource(settings.Issuer, IsIssuer: true) }
        : throw new FormatException("the issuer must be an HTTPS URL, unless keys or secret-file supplies the keys");

    public static ClaimHeader ParseHeader(string name, string claim, IActionSyntax call) =>
        name.ToLowerInvariant() is "authorization" or "cookie" or "host"
            ? throw new FormatException($"{name}: clients can send this header, so it cannot carry a claim")
            : new ClaimHeader(call.ValidateHeader(name), JwtSyntax.ValidateClaim(claim));

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) => new BearerLogin(Settings);

    private static JwtAction? Parse(IActionSyntax call)
    {
        var settings = new JwtSettings("", []);
        HashSet<string> seen = [];
        for (var words = call.Arguments; words is [var option, ..];)
        {
            var length = option is "claim" or "header" ? 3 : 2;
            if (words.Length < length || (!seen.Add(option) && option is "issuer" or "keys"))
                return null;
            settings = AddOption(settings, words, call);
            words = words[length..];
        }

        if (settings.Issuer.Length == 0 || settings.Audiences.IsEmpty)
            return null;
        return new JwtAction(seen.Overlaps(["keys", "secret-file"]) ? settings : AddDiscovery(settings));
    }

    private static JwtSettings AddOption(JwtSettings settings, string[] words, IActionSyntax call) => words[0] switch
    {
        "issuer" => settings with { Issuer = JwtSyntax.ValidateText(words[1]) },
        "audience" => settings with { Audiences = settings.Audiences.Add(JwtSyntax.ValidateText(words[1])) },
        "keys" => AddKeys(settings, words[1], call),
        "secret-file" => AddSecret(settings, words[1], call),
        "scope" => settings with { Scopes = settings.Scopes.Add(JwtSyntax.ValidateScope(words[1])) },
        "claim" => settings with { Claims = settings.Claims.Add(new(JwtSyntax.ValidateClaim(words[1]), JwtSyntax.ValidateText(words[2]))) },
        "header" => settings with { Headers = settings.Headers.Add(ParseHeader(words[1], words[2], call)) },
        _ => throw call.UnexpectedWord(
            words[0], "issuer", "audience", "keys", "secret-file", "scope", "claim", "header", "if", "unless"),
    };

    private static JwtSettings AddFile(JwtSettings settings, string file, IActionSyntax call, Func<byte[], ImmutableArray<JwtKey>> parse)
    {
        if (call.SkipsFile(file))
            return settings;
        byte[] content = [.. call.ReadFile(file, MaxFileMegabytes)];
        try
        {
            return settings with { Keys = settings.Keys.AddRange(parse(content)) };
        }
        catch (FormatException error)
        {
            throw new FormatException($"{file}: {error.Message}", error);
        }
    }
}
