using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Logging;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds settings that would not work as intended on this machine now. They are not errors, because the configuration may be meant for
/// another machine or a later time.
/// </summary>
internal static class ConfigWarnings
{
    /// <summary>Returns one message per warning.</summary>
    /// <param name="now">UTC.</param>
    public static IEnumerable<string> Find(HostSettings settings, Interfaces interfaces, DateTime now) =>
    [
        .. FindMissingInterfaces(settings.Services, interfaces),
        .. MissingPrograms.FindWarnings(settings.Services),
        .. GeoIpCheck.FindWarnings(settings.Services),
        .. MissingDnsKeys.FindWarnings(settings.Services),
        .. RootPrograms.FindWarnings(settings.Services),
        .. RouteWarnings.Find(settings.Services),
        .. ProviderWarnings.Find(settings),
        .. UnreachableFrontends.FindWarnings(settings, interfaces),
        .. EphemeralPorts.FindWarnings(settings.Services),
        .. FindBlockedFrontends(settings.Services, interfaces),
        .. SessionLogs.FindWarnings(settings),
        .. CheckCertificateExpiry(settings, now),
        .. FindUnusedCertificates(settings.Services),
        .. IncompleteChains.FindWarnings(settings.Services),
        .. ClientCertificateUsage.FindWarnings(settings.Services),
        .. FindCoveredNames(settings.Services),
        .. FindEqualWriters(settings.Services),
        .. AcmeWarnings.Find(settings.Services),
    ];

    /// <summary>The warning for a node that has neither a cluster key nor cluster certificates.</summary>
    public static string FormatNoAuthWarning(HostSettings settings) =>
        $"any host that can reach {new IPEndPoint(settings.Services.Node.Address, settings.Cluster.Port)} "
        + "can join this cluster and take its addresses; "
            + "run `haactors cluster-key` to require authentication";

    private static IEnumerable<string> FindMissingInterfaces(NodeConfiguration settings, Interfaces interfaces) =>
        settings.Vips.SelectMany(vip => vip.AllInterfaces()).Append(settings.Node.Interface).Distinct().Where(name => !interfaces.Has(name))
            .Select(name => $"there is no interface {name} on this machine, so its addresses were not checked"
                + (name == settings.Node.Interface ? "" : "; the node can start here, but the VIPs on that interface stay down until it "
                    + "appears"));

    // Only a running server shows whether it is part of Galera.
    private static IEnumerable<string> FindEqualWriters(NodeConfiguration settings) =>
        from backend in settings.Backends
        where backend.Check?.Probe is MysqlProbeSettings { Role: { Required: DatabaseRole.Primary, IsSingleWriter: false } }
        where backend.Discovery is not null || backend.Servers.Count(server => !server.Backup) > 1
        select $"{backend.Title}: role = primary selects one server under ordinary replication, but all writers of Galera. "
            + "role = single-writer selects one in both cases, and role = writable all.";

    private static IEnumerable<string> FindUnusedCertificates(NodeConfiguration settings) =>
        from frontend in settings.Frontends
        where frontend.Tls is not null
        from certificate in new CertificateSelection(frontend.Tls!.Certificates, frontend.Tls.OwnCertificates).Unused
        where certificate.IsFromFiles
        select $"ha.frontends.{frontend.Name}.tls.certificates: {certificate.ChainFile} is never used, because earlier certificates "
            + "with the same key type already cover all of its host names. Remove it or list it first.";

    private static IEnumerable<string> FindCoveredNames(NodeConfiguration settings) =>
        from frontend in settings.Frontends
        from acme in frontend.Tls?.Acme ?? []
        from name in acme.Names.Except(acme.GetNamesToOrder())
        select $"ha.frontends.{frontend.Name}.tls.{acme.ConfigKey}.names: {name} is left out of the order, "
            + "because a wildcard in the list covers it.";

    private static IEnumerable<string> FindBlockedFrontends(NodeConfiguration settings, Interfaces interfaces) =>
        from cause in ForwardingInspection.Run(
            interfaces.Has(settings.Node.Interface) ? settings.Frontends : [],
            name => settings.Backends.Where(backend => backend.Name == name).SelectMany(backend => backend.Servers))
        orderby cause.Key
        select $"ha.frontends.{cause.Key}.mode = kernel: {cause.Value}";

    private static IEnumerable<string> CheckCertificateExpiry(HostSettings settings, DateTime now)
    {
        var all = CertificateExpiry.ListAll(settings.Services).ToList();
        if (settings.Cluster.Tls is { } tls)
        {
            using var certificate = tls.Load();
            all.Add(tls.ExpiryOf(certificate, settings.Services.Node.Name));
        }

        return from certificate in all
               let warning = certificate.GetWarning(now)
               where warning is not null
               select $"{certificate.Key}: {warning}";
    }
}
