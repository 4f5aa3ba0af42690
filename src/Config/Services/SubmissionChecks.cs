using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Services;

/// <summary>Marks the backends whose checks must find a login without STARTTLS, because the node ends the clients' TLS.</summary>
internal static class SubmissionChecks
{
    public static NodeConfiguration Mark(NodeConfiguration settings)
    {
        var behindTls = settings.Frontends.Where(frontend => frontend is { Http: null, Tls: not null })
            .SelectMany(frontend => frontend.ServedBackends()).ToHashSet();
        return behindTls.Count == 0
            ? settings
            : settings with { Backends = [.. settings.Backends.Select(each => behindTls.Contains(each.Name) ? Mark(each) : each)] };
    }

    private static BackendSettings Mark(BackendSettings backend)
    {
        var checks = backend.Servers.Select(server => server.Health.Check).Append(backend.Check);
        var isSmtp = checks.Any(check => check?.Probe is MailProbeSettings { Protocol: MailProtocol.Smtp });
        return isSmtp && backend.Tls is null ? backend with { GetsDecryptedSmtp = true } : backend;
    }
}
