using HaActors.Config.Tls;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Commands;

/// <summary>The certificates that a node reads from their own paths, because it has no revision or their keys are local.</summary>
/// <param name="live">Null if nothing renews certificates.</param>
internal sealed class OwnCertificates(NodeConfiguration settings, LiveCertificates? live)
{
    /// <summary>The versions that clients get now.</summary>
    public IEnumerable<TlsCertificate> InUse => TlsCertificate.ListFileBased(settings).Where(each => each.Origin is null)
        .DistinctBy(each => each.ChainFile).Select(each => live?.Resolve(each) ?? each);

    /// <summary>Returns a message for each changed file that clients would refuse.</summary>
    /// <param name="next">The configuration that would use them. Null for the active one.</param>
    public IEnumerable<(string File, string Message)> ListRejected(NodeConfiguration? next = null) =>
        from current in InUse
        where !CertificateFiles.IsCurrent(current)
        let message = FindRejection(current, next ?? settings)
        where message is not null
        select (current.ChainFile, message);

    private static string? FindRejection(TlsCertificate current, NodeConfiguration next) =>
        CertificateFiles.Reload(current, out _) is { } changed
            ? CertificateComparison.FindRejection(changed, current, DateTime.UtcNow, next)
            : null;
}
