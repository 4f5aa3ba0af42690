using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Guards;

/// <summary>
/// Finds out whether the client of a listing would be refused one of its entries. It sends a copy of the request through the guards, as a
/// trace that counts, stores and sends nothing. Only the logins that the request has passed admit the copy, and it is within all limits.
/// </summary>
/// <param name="stages">Those that decide about access, after the selection of the site.</param>
internal sealed class RequestPreview(EventLoop loop, RequestStage[] stages, ResourceGuards guards)
{
    private readonly PreviewClient _client = new();

    private RequestContext Copy => field ??= new RequestContext(loop, new RequestHead(new byte[loop.Memory.BufferSize]), pool: null);

    /// <param name="request">For a folder, with the final slash.</param>
    /// <param name="link">The entry's relative URL.</param>
    /// <param name="file">What the lookup would find.</param>
    public bool IsRefused(RequestContext request, string link, StaticFile file)
    {
        var buffer = loop.Memory.HeadBuffer[..loop.Memory.BufferSize];
        var writer = new HeadWriter(buffer);
        request.Head.WriteWithPath(ref writer, request.Bytes, [.. request.Head.Path(request.Bytes), .. Encoding.ASCII.GetBytes(link)]);
        if (writer.Overflowed || Copy.Head.ParseLike(request.Head, buffer[..writer.Length]) != HeadError.None)
            return true;
        _client.Sender = request.Client;
        _client.Visitor = request.Client.Visitor;
        Copy.Begin(_client, request.Frontend, writer.Written);
        try
        {
            TakeOver(request);
            return IsRefused(file);
        }
        finally
        {
            Copy.Release();
            _client.Sender = null!;
        }
    }

    private void TakeOver(RequestContext request)
    {
        Copy.Site = request.Site;
        Copy.Rules.Backend = request.Site?.Select(Copy.Head, Copy.Bytes, Copy.Paths).Backend;
        Copy.Logins.AddRange(request.Logins);
        Copy.User = request.User;
        Copy.Claims = request.Claims;
        if (request.ChangesIfAny is { Identity.Length: > 0 } changes)
            Copy.Changes.SetAuthHeaders(changes.Identity.All, Copy.View());
    }

    private bool IsRefused(StaticFile file)
    {
        var result = StageResult.Continue;
        for (var i = 0; i < stages.Length && result == StageResult.Continue; i++)
            result = stages[i].OnRequest(Copy);
        if (result == StageResult.Continue && Copy.BackendRules?.Folder is not null)
            result = guards.Check(Copy, file, out _);
        // A redirect refuses nothing.
        return result == StageResult.Continue ? PrivateFiles.FindRefusal(Copy, file) is not null : Copy.Response.Status is < 200 or >= 400;
    }
}
