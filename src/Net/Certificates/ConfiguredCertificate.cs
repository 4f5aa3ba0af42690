using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>An ACME certificate of the configuration, with the values that are derived from its settings once per reload.</summary>
public sealed class ConfiguredCertificate(AcmeSettings settings, NodeConfiguration services)
{
    private static readonly ConditionalWeakTable<NodeConfiguration, List<ConfiguredCertificate>> Lists = [];

    public AcmeSettings Settings => settings;

    public string Id { get; } = settings.Id;

    /// <summary>The ids that it has with each key type, with and without its profile.</summary>
    public IReadOnlyList<string> VariantIds => field ??=
    [
        .. from usesRsa in new[] { false, true }
           from isLarge in new[] { false, true }
           from profile in new[] { "", settings.Profile }.Distinct()
           select (settings with { UsesRsa = usesRsa, HasLargeKey = isLarge, Profile = profile }).Id,
    ];

    public string AccountId { get; } = settings.AccountId;

    public ImmutableArray<string> ChallengeTypes => settings.ChallengeTypes(services.Frontends);

    public IReadOnlyList<string> RegisteredDomains => field ??= [.. settings.Names.Select(LetsEncrypt.GetRegisteredDomain).Distinct()];

    /// <summary>For a site: a wildcard with the same CA, key type and profile that has all of its names. Otherwise null.</summary>
    public ConfiguredCertificate? Wildcard { get; private set; }

    /// <summary>For a listed name: true if so many others share its registered domain that the CA's limit matters.</summary>
    public bool IsInLargeDomain { get; init; }

    public bool HasWildcardName { get; } = settings.Names.Any(name => name[0] == '*');

    /// <summary>Lists each certificate once.</summary>
    public static IReadOnlyList<ConfiguredCertificate> ListAll(NodeConfiguration services) => Lists.GetValue(services, Build);

    public ConfiguredCertificate WithNames(ImmutableArray<string> names) => new(settings with { Names = names }, services);

    /// <summary>False if a reload has changed something that decides whether an order succeeds.</summary>
    public bool IsOrderedLike(ConfiguredCertificate other) => other == this
        || (HowToOrder(settings) == HowToOrder(other.Settings) && settings.DnsProgram.SequenceEqual(other.Settings.DnsProgram)
            && ChallengeTypes.SequenceEqual(other.ChallengeTypes));

    private static AcmeSettings HowToOrder(AcmeSettings each) =>
        each with { Names = [], ConfigKey = "", DnsProgram = [], ExportFolder = "", Notify = [] };

    private static List<ConfiguredCertificate> Build(NodeConfiguration services)
    {
        var uses = AcmeSettings.ListAll(services).ToLookup(each => each.Id);
        var all = uses.Select(each => new ConfiguredCertificate(each.First(), services)).ToList();
        var wildcards = all.Where(each => each.HasWildcardName)
            .SelectMany(each => each.Settings.Names, (each, name) => (Name: name, Certificate: each))
            .ToLookup(each => each.Name, each => each.Certificate);
        if (wildcards.Count == 0)
            return all;

        // An export would hand the wildcard's key to a service that needs only one name.
        var siteKeys = services.Sites.Select(site => $"acme-certificates.{site.Id}").ToHashSet();
        foreach (var site in all.Where(each => !each.HasWildcardName))
        {
            if (uses[site.Id].All(use => siteKeys.Contains(use.ConfigKey) && use.ExportFolder.Length == 0))
                site.Wildcard = site.Settings.Names.SelectMany(name => wildcards[WildcardOf(name)]).FirstOrDefault(site.IsCoveredBy);
        }

        return all;
    }

    internal static string WildcardOf(string name) => $"*.{name[(name.IndexOf('.') + 1)..]}";

    private bool IsCoveredBy(ConfiguredCertificate other) =>
        other.Settings.Directory == settings.Directory && other.Settings.Variant == settings.Variant
        && settings.Names.All(name => other.Settings.Names.Contains(name) || other.Settings.Names.Contains(WildcardOf(name)));
}
