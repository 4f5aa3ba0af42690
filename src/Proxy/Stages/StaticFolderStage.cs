using System.Text;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Serves the folder of a backend with <c>root</c>. Only requests for such a backend allocate.</summary>
internal sealed class StaticFolderStage(EventLoop loop, BrokerClient? broker) : RequestStage("static-folder")
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public override StageResult OnRequest(RequestContext request)
    {
        if (request.BackendRules?.Folder is not { } folder)
            return StageResult.Continue;
        if (request.ContentSource is FileTransfer opened)
            return Respond(request, opened);
        if (request.Head.Method is not (RequestMethod.Get or RequestMethod.Head))
        {
            return request.Respond(
                "HTTP/1.1 405 Method Not Allowed\r\nAllow: GET, HEAD\r\nContent-Length: 0\r\n\r\n"u8, reason: "a folder is read-only");
        }

        if (request.Client.Trace is not null)
            return request.Respond("HTTP/1.1 200 OK\r\n\r\n"u8, reason: $"the backend serves {folder.Root}; the file was not looked up");
        if (DiskThreads.IsOverloaded)
            return request.Fail(503, "too many requests wait for the disk", SessionOutcome.NoResources);
        var transfer = new FileTransfer(loop, request, new FileResponse(folder, new FileRequest(request), broker));
        request.ContentSource = transfer;
        transfer.Start();
        return request.Suspend(transfer, Timeout);
    }

    private static StageResult Respond(RequestContext request, FileTransfer transfer)
    {
        if (transfer.HasFailed || transfer.Response.ErrorStatus == 503)
            return request.Fail(503, "the folder cannot be read", SessionOutcome.NoResources);
        return transfer.Response.Head is { } head
            ? request.Respond(Encoding.UTF8.GetBytes(head), kind: LocalResponseKind.AsServer)
            : request.Fail(transfer.Response.ErrorStatus, "the file is not available");
    }
}
