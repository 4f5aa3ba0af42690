using System.Buffers.Text;
using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tls;

/// <summary>Reads a frontend's <c>tls.acme</c> block.</summary>
internal static partial class AcmeReader
{
    // Let's Encrypt's limit.
    private const int MaxNames = 100;

    private static readonly Dictionary<string, (bool IsRsa, bool IsLarge)> KeyTypes = new()
    {
        ["ecdsa"] = (false, false),
        ["ecdsa-384"] = (false, true),
        ["rsa"] = (true, false),
        ["rsa-3072"] = (true, true),
    };

    /// <summary>Reads <c>acme</c> and the entries of <c>acme-certificates</c>, which take missing keys from it.</summary>
    public static List<AcmeSettings> ReadAll(Section tls)
    {
        var shared = tls.GetSection("acme");
        List<AcmeSettings> all = Read(shared) is { } first ? [first] : [];
        foreach (var (name, block) in tls.GetEntries(ConfigSchema.AcmeCertificates))
        {
            var entry = shared.DefaultsFor(block);
            if (entry.FindOwn("names") is null || entry.GetList("names").IsEmpty)
                tls.Reading.Fail(block, "needs names: the DNS names of the certificate");
            else if (Read(entry) is { } settings)
                all.Add(settings with { ConfigKey = $"acme-certificates.{name}" });
        }

        return all;
    }

    /// <summary>Returns null if the block has no valid names.</summary>
    private static AcmeSettings? Read(Section section)
    {
        var challenge = section.GetMatchingText("challenge", ChallengeTypePattern(), "must be one of: auto, http-01, tls-alpn-01, dns-01");
        ImmutableArray<string> dnsProgram = [.. NotifyReader.ReadProgram(section, "dns-program")];
        var limits = section.GetMatchingText("ca-limits", LimitsPattern(), "must be one of: auto, letsencrypt, none");
        var keyType = section.GetChoice("key-type", KeyTypes);
        var automatic = dnsProgram.IsEmpty ? "" : AcmeSettings.Dns01;
        var settings = new AcmeSettings(ReadNames(section, allowsWildcards: !dnsProgram.IsEmpty), section.GetText("directory"))
        {
            Email = section.GetMatchingText("email", EmailOrEmptyPattern(), "must be one email address, in quotes, or empty"),
            TrustedRoots = ReadRootCertificates(section),
            UsesRsa = keyType.IsRsa,
            HasLargeKey = keyType.IsLarge,
            Profile = section.GetMatchingText("profile", ProfilePattern(), "must be the name of a profile, such as shortlived, or empty"),
            HasRateLimits = limits == "auto" ? LetsEncrypt.IsProduction(section.GetText("directory")) : limits == "letsencrypt",
            Challenge = challenge == "auto" ? automatic : challenge,
            EabKeyId = section.GetText("eab-key-id"),
            EabSecret = section.GetText("eab-secret") is { Length: > 0 } secret ? new Password(secret) : null,
            DnsProgram = dnsProgram,
            FollowsCname = section.GetBool("dns-follow-cname"),
            DnsWait = section.GetDuration("dns-wait", TimeSpan.Zero, TimeSpan.FromHours(1)),
            ExportFolder = Path.TrimEndingDirectorySeparator(section.GetText("export")),
            Notify = [.. NotifyReader.ReadProgram(section, "notify")],
            ProgramTimeout = section.GetDuration("program-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
            User = ScriptUserReader.Read(section),
        };
        section.RejectUnknownKeys();
        Require("directory", IsHttpsUrl(settings.Directory.Text), "must be an https URL without a user name, in quotes");
        Require("eab-secret", Base64Url.IsValid(settings.EabSecret?.Text), "must be in base64url, as the CA provides it");
        Require("export", settings.ExportFolder is "" or ['/', ..], "must be the absolute path of a folder, or empty");
        if (settings.Names.IsEmpty)
            return null;

        Require("eab-key-id", settings.EabKeyId.Length == 0 || settings.EabSecret is not null, "needs eab-secret");
        Require("eab-secret", settings.EabKeyId.Length > 0 || settings.EabSecret is null, "needs eab-key-id");
        Require("challenge", settings.Challenge != AcmeSettings.Dns01 || !dnsProgram.IsEmpty, "needs dns-program");
        Require("dns-program", settings.Challenge == AcmeSettings.Dns01 || dnsProgram.IsEmpty, "needs challenge = dns-01 or auto");
        Require("notify", settings.Notify.IsEmpty || settings.ExportFolder.Length > 0, "needs export, the folder for the PEM files");
        return settings;

        void Require(string key, bool holds, string rule)
        {
            if (!holds && section.Find(key) is { } value)
                section.Reading.Fail(value, rule);
        }
    }

    private static bool IsHttpsUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "https", UserInfo: "" };

    private static ImmutableArray<string> ReadNames(Section section, bool allowsWildcards)
    {
        var names = new List<string>();
        foreach (var value in section.GetList("names"))
        {
            var name = value.Text.ToLowerInvariant();
            if (!IsDnsName(name))
            {
                section.Reading.Fail(value,
                    "must be a DNS name or \"*.DOMAIN\", not an IP address; write international names in Punycode (xn--...)"
                    + (Endpoints.TryParseIPv4(name, out _) ? ". A site with an address can use certificate = internal" : ""));
            }
            else if (name[0] == '*' && !allowsWildcards)
            {
                section.Reading.Fail(value, "needs dns-program, because a CA validates a wildcard only through DNS"
                    + (LetsEncrypt.RefusesName(name) ? "; a site with a private name can use certificate = internal" : ""));
            }
            else if (names.Contains(name))
            {
                section.Reading.Fail(value, "is listed twice");
            }
            else
            {
                names.Add(name);
            }
        }

        if (names.Count > MaxNames)
            section.Reading.Fail(section.Find("names")!, $"has {names.Count} names, max {MaxNames}");
        return [.. names];
    }

    public static bool IsDnsName(string name) => name.Length <= 253 && DnsNamePattern().IsMatch(name);

    private static string ReadRootCertificates(Section section)
    {
        if (section.GetScalar("ca-file") is not { Text.Length: > 0 } file)
            return "";
        section.Reading.RecordFile(file.Path, file.Text);
        // All sites may inherit one value, and parsing it takes a millisecond.
        return ListScope.Once(file, () => PemFile.ReadCertificates(section.Reading, file)?.ExportCertificatePems() ?? "");
    }

    // The last label starts with a letter, which excludes IPv4 addresses.
    [GeneratedRegex(@"^(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex DnsNamePattern();

    [GeneratedRegex(@"^[!-~]{0,64}\z")]
    private static partial Regex ProfilePattern();

    [GeneratedRegex(@"^(auto|letsencrypt|none)\z")]
    private static partial Regex LimitsPattern();

    [GeneratedRegex(@"^(auto|http-01|tls-alpn-01|dns-01)\z")]
    private static partial Regex ChallengeTypePattern();

    [GeneratedRegex(@"^([^\s@,?:<>]+@[\w.-]+)?\z")]
    private static partial Regex EmailOrEmptyPattern();
}
