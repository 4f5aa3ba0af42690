using HaActors.Net.Certificates;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Responds to ACME HTTP-01 requests (RFC 8555 section 8.3).</summary>
internal sealed class AcmeChallengeStage(LiveCertificates certificates) : RequestStage("acme-challenge")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (certificates.Challenges is not { } challenges || request.Head.Method != RequestMethod.Get)
            return StageResult.Continue;
        request.Head.TryGetValue(request.Bytes, "host"u8, out var host);
        if (!challenges.TryFindHttpChallenge(host, request.Head.Path(request.Bytes), out var token, out var thumbprint))
            return StageResult.Continue;
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add("HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\nCache-Control: no-store\r\nContent-Length: "u8);
        writer.Add(token.Length + 1 + thumbprint.Length);
        writer.Add("\r\n\r\n"u8);
        writer.Add(token);
        writer.Add("."u8);
        writer.Add(thumbprint);
        return request.Respond(writer.Written, reason: "this is an ACME challenge");
    }
}
