using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Net.Model.Tls;

/// <summary>
/// The expiry of a certificate that this node presents. The certificates of backend servers are monitored by health checks instead.
/// </summary>
/// <param name="Key">The configuration key that names it, such as <c>ha.frontends.www.tls.certificates</c>.</param>
/// <param name="Subject">The frontend, backend or node that presents it.</param>
/// <param name="ChainFile">The PEM file that it was loaded from, which may contain a renewed one by now.</param>
/// <param name="Time">The expiry time, UTC.</param>
/// <param name="Renewal">How to make the node load a renewed certificate.</param>
public sealed record CertificateExpiry(string Key, string Subject, string ChainFile, DateTime Time, string Renewal)
{
    private const string ReloadHint = "renew it and reload";

    /// <summary>
    /// How long before expiry the warnings start. The same period is used for the certificates of backend servers
    /// (<c>check-defaults.expiry-warning</c>).
    /// </summary>
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(14);

    /// <summary>The start of its validity, UTC.</summary>
    public DateTime NotBefore { get; init; }

    /// <summary>The host names that it is used for.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>The ACME settings of the certificate; null if it was loaded from a file.</summary>
    public AcmeSettings? Acme { get; init; }

    /// <summary>True if the internal root has signed it.</summary>
    public bool IsInternal { get; init; }

    /// <summary>
    /// The time at which expiry warnings start. It is at most a sixth of the certificate's lifetime before expiry, so a regular renewal
    /// happens before any warning.
    /// </summary>
    public DateTime WarnsFrom => Time.AddTicks(-Math.Clamp((Time - NotBefore).Ticks / 6, 0, WarningPeriod.Ticks));

    /// <summary>The certificates of frontends, and the client certificates of backends.</summary>
    /// <param name="resolve">Returns the certificate that is in use for a configured one.</param>
    public static IEnumerable<CertificateExpiry> ListAll(NodeConfiguration settings, Func<TlsCertificate, TlsCertificate>? resolve = null)
    {
        foreach (var frontend in settings.Frontends)
        {
            var block = $"ha.frontends.{frontend.Name}.tls";
            foreach (var each in frontend.Tls?.Certificates ?? [])
            {
                var key = each.InternalId is null ? each.Acme?.ConfigKey ?? "certificates" : "internal-names";
                yield return Describe($"{block}.{key}", frontend.Name, each);
            }
        }

        foreach (var backend in settings.Backends.Where(backend => backend.Tls?.Certificate is not null))
            yield return Describe($"ha.backends.{backend.Name}.tls.certificate", backend.Name, backend.Tls!.Certificate!);

        CertificateExpiry Describe(string key, string subject, TlsCertificate configured)
        {
            var used = resolve?.Invoke(configured) ?? configured;
            var hint = used switch
            {
                { Acme: not null } => "run haactors certificate show to see the reason why it has not been renewed",
                { InternalId: not null } => "check the clock, and the dates that haactors certificate root prints",
                _ => ReloadHint,
            };
            return new(key, subject, used.ChainFile, used.NotAfter, hint)
            {
                NotBefore = used.NotBefore,
                Names = used.Acme?.Names ?? used.Names,
                Acme = used.Acme,
                IsInternal = used.InternalId is not null,
            };
        }
    }

    /// <summary>A warning if the certificate has expired or expires soon; otherwise null.</summary>
    public string? GetWarning(DateTime now) => now < WarnsFrom ? null : Describe(ChainFile, now);

    /// <param name="title">Follows the words "the certificate".</param>
    public string Describe(string title, DateTime now) => string.Create(
        CultureInfo.InvariantCulture,
        $"the certificate {title} {(Time <= now ? "expired on" : "expires on")} {Time:yyyy-MM-dd HH:mm} UTC; {Renewal}");
}
