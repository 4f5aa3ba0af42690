using System.Runtime.CompilerServices;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Acme;

/// <summary>Decides which certificates the cluster orders for its configuration now. An instance serves one pass.</summary>
internal sealed class WantedCertificates(AcmeContext context)
{
    // The third attempt comes after 2.5 minutes. A shorter fault must not make all sites of a domain order their own certificates.
    private const int MaxWildcardFailures = 3;

    private static readonly ConditionalWeakTable<AcmeCertificate, TlsCertificate> Parsed = [];

    private readonly DateTimeOffset _now = context.Time.GetUtcNow();

    private ILookup<string, TlsCertificate> LastingByName => field ??= context.Table.Entries.OfType<AcmeCertificate>()
        .Where(each => !RenewalPolicy.IsUrgent(each, _now)).Select(Parse)
        .SelectMany(each => each.Names, (each, name) => (Name: name, Certificate: each))
        .ToLookup(each => each.Name, each => each.Certificate);

    /// <summary>Parses each entry only once.</summary>
    public static TlsCertificate Parse(AcmeCertificate entry) => Parsed.GetValue(entry, each => IssuedCertificates.Parse(each.Pem));

    /// <summary>The configured certificates that no wildcard replaces, and their reduced forms.</summary>
    public List<ConfiguredCertificate> List(NodeConfiguration services) =>
        [.. ConfiguredCertificate.ListAll(services).Where(each => !UsesWildcard(each)).SelectMany(WithReductions).DistinctBy(x => x.Id)];

    /// <summary>True if the site's wildcard is in good order, or if its first certificate is expected soon.</summary>
    public bool UsesWildcard(ConfiguredCertificate site)
    {
        if (site.Wildcard is not { } wildcard)
            return false;
        var issued = context.Table.Find<AcmeCertificate>(wildcard.Id);
        if (issued is not null && !RenewalPolicy.IsUrgent(issued, _now))
            return true;
        return context.Table.RenewalOf(wildcard.Id).Failures < MaxWildcardFailures && context.Table.Find<AcmeCertificate>(site.Id) is null;
    }

    /// <summary>
    /// The configured list of names, followed by ever shorter ones. A failing name must not take the other names of its certificate down,
    /// so the list without it is ordered too, while the attempts for the whole list continue.
    /// </summary>
    public IEnumerable<ConfiguredCertificate> WithReductions(ConfiguredCertificate configured)
    {
        for (var each = configured; each is not null; each = Reduce(each))
            yield return each;
    }

    private ConfiguredCertificate? Reduce(ConfiguredCertificate certificate)
    {
        var names = certificate.Settings.Names;
        if (names.Length == 1 || context.Table.RenewalOf(certificate.Id).FailedNames is not { } failed)
            return null;

        // A name that has a certificate keeps its place until the last fifth of the lifetime, because the failure may pass.
        var covered = names.Except(failed).SelectMany(name => LastingByName[name]).SelectMany(each => each.Names);
        var rest = names.RemoveRange(failed.Except(covered));
        return rest.IsEmpty || rest.Length == names.Length ? null : certificate.WithNames(rest);
    }
}
