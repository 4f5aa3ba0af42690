using System.Net;
using HaActors.Config.Checks;
using HaActors.Import;
using HaActors.Import.Haproxy.Sections;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Cli.Setup;

/// <summary>
/// Runs the check that replaces one server's <c>httpchk</c> or <c>ssl-hello-chk</c>. It blocks the switch if it fails both before and
/// after a success of HAProxy's form, so that a server that is just starting or stopping does not.
/// </summary>
/// <param name="path">The server's check in the configuration.</param>
/// <param name="run">Probes the server once.</param>
internal sealed class CheckRehearsal(OriginalServer original, string path, Func<ProbeSettings, Task<ProbeResult>> run)
{
    public async Task<RehearsalFinding?> RunAsync(ProbeSettings own)
    {
        if (ToHaproxyForm(own) is not { } theirs)
            return null;
        var result = await run(own);
        if (Passes(result))
            return null;
        if (result.Code is ProbeCode.L4CON or ProbeCode.L4TOUT || !Passes(await run(theirs)))
            return new($"its check fails: {result.Detail.TrimEnd('.')}.");
        result = await run(own);
        if (Passes(result))
            return null;
        var text = $"its check fails: {result.Detail.TrimEnd('.')}. HAProxy's form of the check passes.";
        return new(text, original, await FindCorrectionAsync(own, theirs));
    }

    private static bool Passes(ProbeResult result) => result.Ok || result.Code == ProbeCode.L7ROLE;

    private ProbeSettings? ToHaproxyForm(ProbeSettings own) => (own, original.Check) switch
    {
        (TlsProbeSettings tls, OriginalCheck.Hello) => tls with { IsHelloOnly = true },
        (HttpProbeSettings http, OriginalCheck.Http sent) => http with
        {
            RequestForm = HttpCheckReader.Forms[sent.Form],
            Method = sent.Method,
            Host = sent.Host.Length > 0 ? sent.Host : null,
            ParsesLikeHaproxy = true,
            AcceptsInvalidResponse = sent.AcceptsInvalidResponse,
            // An address is not sent as SNI. The verification of the certificate is compared separately.
            Tls = http.Tls is { } tls ? tls with { Sni = original.CheckSni ?? $"{IPAddress.Any}", Verify = false } : null,
        },
        _ => null,
    };

    /// <summary>Advises only settings with which the check has passed.</summary>
    private async Task<Correction> FindCorrectionAsync(ProbeSettings own, ProbeSettings theirs)
    {
        if ((own, theirs, original.Check) is (HttpProbeSettings http, HttpProbeSettings form, OriginalCheck.Http sent))
        {
            var advised = http with { RequestForm = form.RequestForm, Method = form.Method, Host = form.Host };
            if (advised != http && Passes(await run(advised)))
                return AddKeys($"request-form = \"{sent.Form}\"", $"method = {sent.Method}", $"host = \"{sent.Host}\"");
            if (Passes(await run(http with { AcceptsInvalidResponse = true })))
            {
                var caveat = "In mode http, a client gets 502 for such a response. If the server sends it only to checks, add:";
                return new(caveat, $"{path}.accept-invalid-response = true");
            }
        }

        return own is TlsProbeSettings { IsHelloOnly: false }
            ? AddKeys("hello-only = true", "verify = none")
            : new("The server would get no traffic. Correct its response, or change the check in a copy of the file and import that.");
    }

    /// <summary>Only a full path may override a value in the same file.</summary>
    private Correction AddKeys(params string[] keys) => new("Add to the node's file:", [.. keys.Select(key => $"{path}.{key}")]);
}
