using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads <c>ha.providers</c>. Each type has its own block in <c>ha.provider-defaults</c>.</summary>
internal static partial class ProviderReader
{
    private static readonly Dictionary<string, ProviderType> Types = new()
    {
        ["program"] = ProviderType.Program,
        ["hetzner-cloud"] = ProviderType.HetznerCloud,
        ["hetzner-dedicated"] = ProviderType.HetznerDedicated,
    };

    public static Dictionary<string, ProviderSettings> Read(Section ha, string node)
    {
        var all = ha.GetDefaults(ConfigSchema.Providers);
        var defaults = Types.ToDictionary(type => type.Value, type => all.GetSection(type.Key));
        all.RejectUnknownKeys();
        foreach (var (type, section) in defaults)
        {
            ReadCommon(section, "", type);
            section.RejectUnknownKeys();
        }

        return ha.GetEntries(ConfigSchema.Providers).ToDictionary(entry => entry.Key, entry =>
        {
            var type = Types.GetValueOrDefault((entry.Value.Find("type") as ConfigScalar)?.Text ?? "");
            return ReadProvider(defaults[type].DefaultsFor(entry.Value), entry.Key, node);
        });
    }

    /// <summary>Resolves the <c>provider</c> key of a VIP.</summary>
    public static ProviderSettings? Resolve(Section vip, Dictionary<string, ProviderSettings> providers)
    {
        if (vip.GetScalar("provider") is not { Text.Length: > 0 } name)
            return null;
        if (!providers.TryGetValue(name.Text, out var provider))
            vip.Reading.Fail(name, "must be the name of an entry of ha.providers");
        return provider;
    }

    private static ProviderSettings ReadProvider(Section section, string name, string node)
    {
        var provider = ReadCommon(section, name, section.GetChoice("type", Types));
        // Stop if the type is missing or invalid. The other keys depend on the type, so errors about them would only mislead.
        if (section.FindOwn("type") is not ConfigScalar type || !Types.ContainsKey(type.Text))
            return provider;

        provider = provider.Type == ProviderType.Program
            ? provider with { Query = ReadProgram(section, "query"), Claim = ReadProgram(section, "claim") }
            : provider with { TokenFile = ReadTokenPath(section) };
        provider = provider with { Server = ReadServer(section, provider.Type, node) };
        section.RejectUnknownKeys();
        return provider;
    }

    private static ProviderSettings ReadCommon(Section section, string name, ProviderType type)
    {
        var (shortest, longest) = (TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10));
        var timings = new ProviderTimings(
            section.GetDuration("interval", TimeSpan.FromSeconds(1), TimeSpan.FromHours(24)),
            section.GetDuration("retry-interval", shortest, longest),
            section.GetDuration("claim-delay", TimeSpan.Zero, longest),
            section.GetDuration("switch-time", shortest, longest),
            section.GetDuration("timeout", TimeSpan.FromSeconds(1), longest),
            section.GetInt("calls-per-hour", 10, 1_000_000));
        var provider = new ProviderSettings(name, type, "", timings);
        return type == ProviderType.Program
            ? provider with { User = ScriptUserReader.Read(section) }
            : provider with { Url = ReadUrl(section) };
    }

    private static string ReadUrl(Section section)
    {
        if (section.GetScalar("url") is not { } text)
            return "";
        if (Uri.TryCreate(text.Text, UriKind.Absolute, out var url)
            && url is { Scheme: "https" or "http", UserInfo: "", Query: "", Fragment: "" })
        {
            return url.AbsoluteUri.TrimEnd('/');
        }

        section.Reading.Fail(text, "must be an https or http URL without credentials or a query");
        return "";
    }

    private static string ReadTokenPath(Section section)
    {
        var path = section.GetScalar("token-file");
        // The error message omits the value, because the operator may have written the secret token here instead of a file path.
        if (path is not null && (!path.Text.StartsWith('/') || path.Text.Contains('\0')))
            section.Reading.Fail(path.Path, null, "must be the absolute path of a file", path.Source);
        else if (path is not null)
            FileEncodings.Validate(section.Reading, path.Path, path.Text, FileEncodings.CommentOfList());
        return path?.Text ?? "";
    }

    private static ImmutableArray<string> ReadProgram(Section section, string key)
    {
        var words = section.GetList(key);
        if (section.FindOwn(key) is { } value && words is not [{ Text: ['/', ..] }, ..])
            section.Reading.Fail(value, "must be the absolute path of a program, followed by its arguments");
        return [.. words.Select(word => word.Text)];
    }

    /// <summary>
    /// Reads the provider's id for this node from <c>servers</c>. Returns an empty string if the node has no entry, which is an error only
    /// if the node is eligible for one of the provider's VIPs.
    /// </summary>
    private static string ReadServer(Section section, ProviderType type, string node)
    {
        if (section.GetBlock("servers") is not { } servers)
            return type == ProviderType.Program ? node : "";

        HashSet<string> seen = [];
        foreach (var (_, value) in servers.Fields)
        {
            var text = (value as ConfigScalar)?.Text ?? "";
            var rule = type switch
            {
                ProviderType.HetznerCloud when !NumericIdPattern().IsMatch(text) => "must be the numeric ID of the server",
                ProviderType.HetznerDedicated when !Endpoints.TryParseIPv4(text, out _) => "must be the main IPv4 address of the server",
                _ when !PrintableWordPattern().IsMatch(text) => "must be 1-60 printable ASCII characters without spaces",
                _ => seen.Add(text) ? null : "must be unique: another node has the same server identifier",
            };
            if (rule is not null)
                section.Reading.Fail(value, rule);
        }

        return (servers.Find(node) as ConfigScalar)?.Text ?? "";
    }

    [GeneratedRegex(@"^[1-9][0-9]{0,17}\z")]
    private static partial Regex NumericIdPattern();

    [GeneratedRegex(@"^[!-~]{1,60}\z")]
    private static partial Regex PrintableWordPattern();
}
