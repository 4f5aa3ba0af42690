using System.Buffers;
using System.Text;
using System.Text.Json;
using HaActors.Actors.Admin;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Streams updates to a viewer of the live page as server-sent events (HTML standard, section 9.2), until the viewer disconnects or the
/// node stops.
/// </summary>
internal sealed class LiveStream(string node, LiveFeed operators, LiveFeed viewers, CsrfGuard guard, EventTally tally)
{
    /// <param name="stop">Signaled when the logins change or the node stops.</param>
    public async Task SendAsync(HttpContext context, CancellationToken stop)
    {
        if (operators.Viewers + viewers.Viewers >= LiveFeed.MaxViewers)
        {
            tally.Increment("pages", "refused", "too many viewers");
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync("this page has too many viewers; open it on another node\n");
            return;
        }

        var hello = new { node, user = CsrfGuard.UserOf(context), token = guard.IssueToken(context) };
        var feed = context.User.IsInRole(PageAuthentication.Operator) ? operators : viewers;
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers.CacheControl = "no-store";
        // Turns off buffering in an nginx reverse proxy.
        context.Response.Headers["X-Accel-Buffering"] = "no";
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stop);
        try
        {
            await SendAsync(context, "hello", JsonSerializer.SerializeToUtf8Bytes(hello), end.Token);
            await foreach (var (name, json) in feed.FollowAsync(end.Token))
                await SendAsync(context, name, json, end.Token);
        }
        catch (OperationCanceledException)
        {
            // The viewer has disconnected, or the node is stopping.
        }
    }

    private static async Task SendAsync(HttpContext context, string name, byte[] json, CancellationToken stop)
    {
        var body = context.Response.BodyWriter;
        body.Write(Encoding.UTF8.GetBytes($"event: {name}\ndata: "));
        body.Write(json);
        body.Write("\n\n"u8);
        await body.FlushAsync(stop);
    }
}
