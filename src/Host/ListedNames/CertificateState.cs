using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.ListedNames;

/// <summary>What is known about the certificate of a listed name at one moment, and what follows from it.</summary>
/// <param name="Own">The certificate with these settings, or null.</param>
/// <param name="Served">The certificate that clients get, or null.</param>
/// <param name="Dns">Null if the name has not been resolved, or need not be.</param>
internal sealed record CertificateState(
    NameClaim Claim, AcmeSettings Settings, AcmeCertificate? Own, AcmeCertificate? Served, AcmeRenewal Renewal, DnsResult? Dns,
    DateTimeOffset Now)
{
    public bool IsValid => Served?.NotAfter > Now;

    public bool IsRenewal => RenewalPolicy.IsRenewal(Own, Now);

    public bool LeadsHere => Dns is { Fault: null };

    /// <summary>After a failure, the lookup explains it, and notices a correction.</summary>
    public bool NeedsLookup => !IsValid || Renewal.Failures > 0;

    /// <summary>False while the name is pending. Only a lookup that succeeds can stop a renewal, and only after the expiry.</summary>
    public bool MayOrder => IsValid || LeadsHere || Renewal.IsOrdering || (Own is not null && Dns is { IsUnknown: true });

    public DateTimeOffset DueAt => RenewalPolicy.GetDueTime(Own, Renewal, Now);

    /// <summary>True if clients are about to lose a certificate that they still use.</summary>
    public bool IsEndangered => Served is not null && Renewal.Failures > 0 && LeadsHere && RenewalPolicy.IsUrgent(Served, Now);
}
