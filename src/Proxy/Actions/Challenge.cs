using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>A refusal with WWW-Authenticate. A visitor who cancels a password prompt sees its body. Allocates nothing.</summary>
/// <param name="builtIn">The whole response. An error file replaces it, and gets its WWW-Authenticate header.</param>
/// <param name="reason">See <see cref="LocalResponse.Reason"/>.</param>
internal sealed class Challenge(int status, byte[] builtIn, string? reason = null)
{
    public StageResult Send(RequestContext request)
    {
        var page = request.Http.HasErrorFile(status, request.Backend) ? request.Http.GetErrorPage(status, request.Backend) : default;
        // Without a response, no client could log in.
        if (page.IsEmpty)
            return request.Respond(builtIn, reason: reason);
        var header = builtIn.AsSpan(builtIn.AsSpan().IndexOf("WWW-Authenticate:"u8));
        header = header[..(header.IndexOf((byte)'\n') + 1)];
        var writer = new HeadWriter(request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        ErrorResponses.WriteWithoutClose(ref writer, page);
        writer.Insert(page.IndexOf((byte)'\n') + 1, header);
        var result = request.Respond(writer.Overflowed ? builtIn : writer.Written, reason: reason);
        if (request.Http.RequestIdHeader is not [_, ..] name)
            return result;
        var buffer = request.Memory.HeadBuffer[..request.Memory.BufferSize];
        var withId = ErrorResponses.WithRequestId(request.Outgoing, status, name, ref request.Id, buffer);
        return withId.Overlaps(buffer) ? request.Respond(withId, reason: reason) : result;
    }
}
