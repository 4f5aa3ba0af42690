using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// Completes a TLS handshake and closes. Like HAProxy's ssl-hello-chk, but with a full handshake and certificate validation.
/// </summary>
internal sealed class TlsProbe(CheckSettings check, TlsProbeSettings settings, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private readonly TlsClient _tls = new(settings.Tls, check, server, time);

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        return (ProbeCode.L6OK, connection.TlsVersion);
    }
}
