using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>The 401 of basic authentication. A visitor who cancels the prompt sees its body. Allocates nothing.</summary>
internal static class PasswordPrompt
{
    /// <param name="challenge">The built-in response. An error file replaces it, and gets its WWW-Authenticate header.</param>
    public static StageResult Send(RequestContext request, ReadOnlySpan<byte> challenge)
    {
        var page = request.Http.HasErrorFile(401, request.Backend) ? request.Http.GetErrorPage(401, request.Backend) : default;
        // Without a response, no client could log in.
        if (page.IsEmpty)
            return request.Respond(challenge);
        var header = challenge[challenge.IndexOf("WWW-Authenticate:"u8)..];
        header = header[..(header.IndexOf((byte)'\n') + 1)];
        var writer = new HeadWriter(request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        ErrorResponses.WriteWithoutClose(ref writer, page);
        writer.Insert(page.IndexOf((byte)'\n') + 1, header);
        var result = request.Respond(writer.Overflowed ? challenge : writer.Written);
        if (request.Http.RequestIdHeader is not [_, ..] name)
            return result;
        var buffer = request.Memory.HeadBuffer[..request.Memory.BufferSize];
        var withId = ErrorResponses.WithRequestId(request.Outgoing, 401, name, ref request.Id, buffer);
        return withId.Overlaps(buffer) ? request.Respond(withId) : result;
    }
}
