using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Model.Tls;

/// <summary>A certificate that the cluster obtains by ACME (RFC 8555): a frontend's <c>tls.acme</c> block.</summary>
/// <param name="Names">1-100 DNS names in lower case, which may start with <c>*.</c>.</param>
/// <param name="Directory">The CA's directory URL.</param>
public sealed record AcmeSettings(ImmutableArray<string> Names, RequestUrl Directory)
{
    public const string Http01 = "http-01", TlsAlpn01 = "tls-alpn-01", Dns01 = "dns-01";

    /// <summary>Begins the <see cref="Id"/> of a listed name's certificate.</summary>
    public const string ListedPrefix = "listed-";

    // Not a field, which "with" would copy.
    private static readonly ConditionalWeakTable<AcmeSettings, string> Ids = [];

    /// <summary>The path of the block below <c>tls</c>, for messages.</summary>
    public string ConfigKey { get; init; } = "acme";

    /// <summary>The account's contact; empty for none.</summary>
    public string Email { get; init; } = "";

    /// <summary>The roots that the directory's own certificate must chain to, as PEM; empty for the system's.</summary>
    public string TrustedRoots { get; init; } = "";

    public bool UsesRsa { get; init; }

    /// <summary>True for P-384 or RSA 3072, instead of P-256 or RSA 2048.</summary>
    public bool HasLargeKey { get; init; }

    /// <summary>The CA's certificate profile (draft-ietf-acme-profiles); empty for its default.</summary>
    public string Profile { get; init; } = "";

    /// <summary>True if the certificate is for one of a site's listed names, which are not part of the configuration.</summary>
    public bool IsListed { get; init; }

    /// <summary>True if new orders are paced to stay within the published limits of Let's Encrypt.</summary>
    public bool HasRateLimits { get; init; }

    /// <summary>The challenge type; if empty, the type is chosen according to the ports that the frontends listen on.</summary>
    public string Challenge { get; init; } = "";

    /// <summary>External account binding (RFC 8555 section 7.3.4); empty for none.</summary>
    public string EabKeyId { get; init; } = "";

    /// <summary>The MAC key of <see cref="EabKeyId"/>, in base64url.</summary>
    public Password? EabSecret { get; init; }

    /// <summary>The program that creates and deletes TXT records, with its arguments; empty for none.</summary>
    public ImmutableArray<string> DnsProgram { get; init; } = [];

    /// <summary>True if the program gets the name to which a CNAME at <c>_acme-challenge</c> leads.</summary>
    public bool FollowsCname { get; init; }

    /// <summary>The time for new TXT records to reach all name servers.</summary>
    public TimeSpan DnsWait { get; init; }

    /// <summary>The folder for PEM files that other services read; empty for none.</summary>
    public string ExportFolder { get; init; } = "";

    /// <summary>The program that runs after an export, with its arguments; empty for none.</summary>
    public ImmutableArray<string> Notify { get; init; } = [];

    public TimeSpan ProgramTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>ACCOUNT or ACCOUNT:GROUP to run the programs as; empty if not configured.</summary>
    public string User { get; init; } = "";

    /// <summary>Identifies the certificate on all nodes and in their state files. Frontends with the same id share a certificate.</summary>
    public string Id => Ids.GetValue(this, each => (each.IsListed ? ListedPrefix : "")
        + Hash([each.Directory.Text, each.Variant, .. each.Names.Order(StringComparer.Ordinal)]));

    /// <summary>Distinguishes the certificates that a CA issues for the same names.</summary>
    public string Variant => (UsesRsa ? "rsa" : "ecdsa") + (HasLargeKey ? "+" : "") + (Profile.Length > 0 ? $" {Profile}" : "");

    /// <summary>Identifies the ACME account on all nodes and in their state files.</summary>
    public string AccountId => Hash([Directory.Text, Email, EabKeyId]);

    /// <summary>The names that no wildcard in the list covers. Let's Encrypt rejects an order that has any others.</summary>
    public ImmutableArray<string> GetNamesToOrder() =>
        Names.RemoveAll(name => name.Split('.', 2) is [not "*", var domain] && Names.Contains($"*.{domain}"));

    /// <summary>The ACME settings of all frontends.</summary>
    public static IEnumerable<AcmeSettings> ListAll(NodeConfiguration settings) =>
        settings.Frontends.SelectMany(frontend => frontend.Tls?.Acme ?? []);

    /// <summary>The challenge types to try, in order. Empty if no frontend listens on a port that CAs use for validation.</summary>
    public ImmutableArray<string> ChallengeTypes(IEnumerable<FrontendSettings> frontends)
    {
        if (Challenge.Length > 0)
            return [Challenge];
        ImmutableArray<string> types = On(80).Any(frontend => frontend is { Http: not null, Tls: null }) ? [Http01] : [];
        return On(443).Any(frontend => frontend.Tls is not null) ? types.Add(TlsAlpn01) : types;

        IEnumerable<FrontendSettings> On(int port) =>
            frontends.Where(frontend => !frontend.Disabled && frontend.Binds.Any(bind => bind.Port == port));
    }

    private static string Hash(string[] parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))), 0, 8);
}
