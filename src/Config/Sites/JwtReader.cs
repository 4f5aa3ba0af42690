using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Jwt;

namespace HaActors.Config.Sites;

/// <summary>Reads the <c>jwt</c> of a site or path.</summary>
internal sealed class JwtReader(Section section)
{
    public const string Key = "jwt";

    private const string Example = "jwt { issuer = \"https://login.example.com\", audience = shop }";

    private static ConfigObject Defaults => (ConfigObject)ReferenceConf.Tree.Find(["ha", "site-defaults", Key])!;

    /// <summary>True for the built-in default, and for <c>off</c>, which stands for the empty value of other access keys.</summary>
    public static bool IsOff(ConfigValue? value) => value is not null && value.Path.EndsWith($".{Key}", StringComparison.Ordinal)
        && (ReferenceConf.IsDefault(value) || value is ConfigScalar { Text: "off" });

    /// <summary>Returns null if the key is off, or after an error.</summary>
    /// <param name="levels">The entry and those around it. Each one's block adds to that of the next.</param>
    public static JwtAction? Read(Section entry, Section defaults, IEnumerable<ConfigObject> levels)
    {
        if (entry.Find(Key) is not { } nearest || RouteReader.IsEmpty(nearest))
            return null;
        var written = levels.Select(level => level.Find(Key)).Append(defaults.Find(Key)).Where(value => !ReferenceConf.IsDefault(value));
        if (written.Reverse().Aggregate(BlockBuilder.Merge) is not ConfigObject block)
        {
            entry.Reading.Fail(nearest, $"must be off, or a block such as {Example}");
            return null;
        }

        if (entry.Find("password-file") is ConfigScalar { Text.Length: > 0 } file)
            entry.Reading.Fail(nearest, $"cannot be combined with {file.Path}, because a request has one Authorization header; lift one");
        return new JwtReader(new Section(entry.Reading, block, Defaults)).Read();
    }

    /// <summary>The defaults need not be complete, so their values are validated in each site.</summary>
    public static void CheckDefaults(Section defaults)
    {
        if (defaults.Find(Key) is not ConfigObject)
            return;
        var block = defaults.GetSection(Key);
        foreach (var (key, _) in Defaults.Fields)
            block.Find(key);
        block.RejectUnknownKeys();
    }

    private JwtAction? Read()
    {
        var (issuer, audiences) = (section.GetScalar("issuer"), section.GetList("audience"));
        var (keys, secret) = (section.GetScalar("keys"), section.GetScalar("secret-file"));
        var settings = new JwtSettings(issuer?.Text ?? "", [.. ParseAll(audiences, JwtSyntax.ValidateText)])
        {
            Scopes = [.. ParseAll(section.GetList("scopes"), JwtSyntax.ValidateScope)],
            Claims = [.. ReadClaims(section.GetBlock("claims"), prefix: "")],
            Headers = [.. ReadHeaders()],
        };
        section.RejectUnknownKeys();
        if (issuer is null || keys is null || secret is null)
            return null;
        if (issuer.Text.Length == 0 || audiences.IsEmpty)
        {
            var missing = issuer.Text.Length == 0 ? "issuer" : "audience";
            section.Reading.Fail($"{section.Path}.{missing}", null, $"must be given, as in {Example}", section.Source);
            return null;
        }

        Parse(issuer, () => JwtSyntax.ValidateText(issuer.Text));
        if (keys.Text.Length > 0)
            settings = Parse(keys, () => JwtAction.AddKeys(settings, keys.Text, CallAt(keys))) ?? settings;
        if (secret.Text.Length > 0)
            settings = Parse(secret, () => JwtAction.AddSecret(settings, secret.Text, CallAt(secret))) ?? settings;
        if (keys.Text.Length + secret.Text.Length == 0)
            settings = Parse(issuer, () => JwtAction.AddDiscovery(settings)) ?? settings;
        return new JwtAction(settings);
    }

    // A name with dots but without quotes is parsed as nested blocks, and means the same.
    private List<ClaimValue> ReadClaims(ConfigObject? block, string prefix)
    {
        List<ClaimValue> claims = [];
        foreach (var (name, value) in block?.Fields ?? [])
        {
            var items = SiteEntries.ItemsOf(value);
            if (value is ConfigObject { Fields.IsEmpty: false } nested)
                claims.AddRange(ReadClaims(nested, $"{prefix}{name}."));
            else if (items is [] || !items.All(item => item is ConfigScalar))
                section.Reading.Fail(value, "must be a value, or a list of values of which the claim must have one");
            else
                claims.AddRange(ParseAll(items.Cast<ConfigScalar>(), text => CreateClaim(prefix + name, text)));
        }

        return claims;

        static ClaimValue CreateClaim(string name, string text) => new(JwtSyntax.ValidateClaim(name), JwtSyntax.ValidateText(text));
    }

    private List<ClaimHeader> ReadHeaders()
    {
        List<ClaimHeader> headers = [];
        foreach (var (name, value) in section.GetBlock("headers")?.Fields ?? [])
        {
            if (value is not ConfigScalar claim)
                section.Reading.Fail(value, "must be the name of a claim, as in headers { X-User = sub }");
            else if (Parse(claim, () => JwtAction.ParseHeader(name, claim.Text, CallAt(claim))) is { } header)
                headers.Add(header);
        }

        return headers;
    }

    private ActionSyntax CallAt(ConfigScalar value) => new([Key], RuleKind.BackendRequest, section.Reading, value.Path);

    private T? Parse<T>(ConfigScalar value, Func<T> parse)
        where T : class => RuleErrors.ParseOrReport(section.Reading, value, parse);

    private IEnumerable<T> ParseAll<T>(IEnumerable<ConfigScalar> values, Func<string, T> parse)
        where T : class => values.Select(value => Parse(value, () => parse(value.Text))).OfType<T>();
}
