using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>Finds the backends whose checks can cause a warning in the status.</summary>
internal static class WarningChecks
{
    public static bool WarnIfFull(BackendSettings backend) => ListChecks(backend)
        .Any(check => check is { WarnsIfFull: true, Probe: RedisProbeSettings or PostgresqlProbeSettings or MysqlProbeSettings });

    public static bool WarnOfExpiry(BackendSettings backend) => ListChecks(backend).Any(check => TlsOf(check)?.ExpiryWarning.Ticks > 0);

    private static IEnumerable<CheckSettings> ListChecks(BackendSettings backend) =>
        backend.Servers.Append(backend.ServerDefaults).Select(backend.CheckOf).OfType<CheckSettings>();

    private static TlsSettings? TlsOf(CheckSettings check) => check.Probe switch
    {
        TlsProbeSettings { IsHelloOnly: false } probe => probe.Tls,
        HttpProbeSettings probe => probe.Tls,
        GrpcProbeSettings probe => probe.Tls,
        MailProbeSettings probe => probe.Tls,
        RedisProbeSettings probe => probe.Tls,
        PostgresqlProbeSettings probe => probe.Tls,
        MysqlProbeSettings probe => probe.Tls,
        LdapProbeSettings probe => probe.Tls,
        ScriptProbeSettings probe => probe.Tls,
        _ => null,
    };
}
