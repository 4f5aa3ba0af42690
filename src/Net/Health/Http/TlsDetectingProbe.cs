using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>
/// An HTTP check of a server whose bytes the node only passes on, and which may therefore expect TLS. It keeps to the form that the
/// server has last understood. A probe that tries both forms may take twice the timeout.
/// </summary>
internal sealed class TlsDetectingProbe(CheckSettings check, HttpProbeSettings http, ProbeTarget server, TimeProvider time) : IProbe
{
    // Go, nginx and Apache send this status in plain text on a TLS port. Other servers close the connection.
    private const int BadRequest = 400;

    // Clients verify the certificate themselves, by a name that the node does not know.
    private static readonly TlsSettings Unverified = new(null, false, null, TimeSpan.Zero);

    private HttpProbe _current = new(check, http, server, time);
    private HttpProbe? _other;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var result = await _current.RunAsync(cancel).ConfigureAwait(false);
        if (!IsMisunderstood(_current, result))
            return result;

        _other ??= new HttpProbe(check, http with { Tls = Unverified }, server, time);
        var second = await _other.RunAsync(cancel).ConfigureAwait(false);
        var hasResponded = second.Ok || second.Code is ProbeCode.L7STS or ProbeCode.L7ROLE;
        if (!hasResponded || IsMisunderstood(_other, second))
            return result;
        (_current, _other) = (_other, _current);
        return second;
    }

    private static bool IsMisunderstood(HttpProbe probe, ProbeResult result) =>
        result.Code is ProbeCode.L6RSP or ProbeCode.L7RSP || (result.Code == ProbeCode.L7STS && probe.LastStatus == BadRequest);
}
