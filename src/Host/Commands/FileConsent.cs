using HaActors.Net.Model.Tls;

namespace HaActors.Host.Commands;

/// <summary>The operator's consent to files that a reload would otherwise not activate.</summary>
internal sealed record FileConsent(bool AllowsRemoval)
{
    /// <summary>Selects the certificates that are activated although clients may refuse them.</summary>
    public Func<TlsCertificate, bool> Accepts { get; init; } = _ => false;
}
