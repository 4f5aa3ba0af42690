using HaActors.Proxy.Matching;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Guards;

/// <summary>
/// Checks that the handshake satisfies the client authentication policy of the request's host. The Host header can differ from the TLS
/// server name, so a client could bypass a check that used only the TLS server name.
/// </summary>
internal sealed class ClientCertificateStage() : RequestStage("client-certificate")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (request.Frontend.Tls is not { AuthenticatesByName: true } tls)
            return StageResult.Continue;
        request.Head.TryGetValue(request.Bytes, "host"u8, out var hosts);
        // Check every comma-separated item of the Host header, because hdr(host) matches each item and so any of them can select a backend.
        for (var at = 0; at <= hosts.Length;)
        {
            var host = request.Head.NormalizeHost(HeaderItems.ReadNextItem(hosts, ref at), out var nameLength);
            var policy = tls.PolicyFor(host[..nameLength]);
            // A trusted proxy that connects without TLS counts as a client without a certificate.
            if (request.Client is { ClientAuth: null, Visitor: not null } && !policy.IsRequired)
                continue;
            // A browser that reused this connection for another host name retries on a new one (RFC 9110 section 15.5.20).
            if (!policy.IsSatisfiedBy(request.Client.ClientAuth))
                return request.Fail(421, "the host requires other client authentication than the TLS server name");
        }

        return StageResult.Continue;
    }
}
