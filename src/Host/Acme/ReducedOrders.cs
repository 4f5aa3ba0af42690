using System.Runtime.CompilerServices;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Acme;

/// <summary>
/// Keeps a failing name from taking the other names of its certificate down. The list without that name is ordered as a certificate of its
/// own, while the attempts for the whole list continue.
/// </summary>
internal static class ReducedOrders
{
    private static readonly ConditionalWeakTable<AcmeCertificate, TlsCertificate> Parsed = [];

    /// <summary>The configured certificates and their reduced forms.</summary>
    public static IEnumerable<AcmeSettings> ListWanted(this AcmeContext context, ServiceSettings services) =>
        AcmeSettings.ListAll(services).SelectMany(context.WithReductions).DistinctBy(each => each.Id);

    /// <summary>The configured list, followed by ever shorter ones.</summary>
    public static IEnumerable<AcmeSettings> WithReductions(this AcmeContext context, AcmeSettings configured)
    {
        for (var settings = configured; settings is not null; settings = Reduce(context, settings))
            yield return settings;
    }

    private static AcmeSettings? Reduce(AcmeContext context, AcmeSettings settings)
    {
        if (context.Table.RenewalOf(settings.Id).FailedNames is not { } failed)
            return null;

        // A name that has a certificate keeps its place until the last fifth of the lifetime, because the failure may pass.
        var now = context.Time.GetUtcNow();
        var covered = context.Table.Entries.OfType<AcmeCertificate>()
            .Where(each => each.NotAfter - now > (each.NotAfter - each.NotBefore) / 5)
            .Select(each => Parsed.GetValue(each, entry => CertificateFactory.Parse(entry.Pem)).Names)
            .Where(names => names.Except(failed).Intersect(settings.Names).Any())
            .SelectMany(names => names);
        var rest = settings.Names.RemoveRange(failed.Except(covered));
        return rest.IsEmpty || rest.Length == settings.Names.Length ? null : settings with { Names = rest };
    }
}
