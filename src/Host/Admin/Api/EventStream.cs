using System.Threading.Channels;
using HaActors.Host.Admin.Management;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Api;

/// <summary>Sends <c>events tail -follow yes</c> as server-sent events (HTML standard, section 9.2).</summary>
internal static class EventStream
{
    public const string Path = $"{ApiOperation.Root}/events/stream";

    /// <summary>
    /// The path of the <c>events tail</c> query. The event stream has the same parameters, access level and row format as that query.
    /// </summary>
    public const string QueryPath = $"{ApiOperation.Root}/events/tail";

    public const string ContentType = "text/event-stream";

    /// <summary>
    /// The queue holds twice the longest burst of events. A client that falls further behind is assumed to have stopped reading.
    /// </summary>
    private const int MaxQueuedEvents = 4000;

    /// <summary>Keeps proxies from closing a quiet stream, and detects a client that has vanished.</summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    public static async Task SendAsync(
        HttpContext context, PbmCommand tail, ManagedNode node, List<(string, string)> switches, CancellationToken stop)
    {
        // Run the query once to validate its parameters, because an error status cannot be sent after the stream has started.
        RestApi.EnsureSuccess(await tail.RunAsync(node, switches, _ => { }, stop));
        context.Response.ContentType = ContentType;
        context.Response.Headers["X-Accel-Buffering"] = "no";

        var frames = Channel.CreateBounded<string>(MaxQueuedEvents);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stop);
        await using var keepAlive = new Timer(_ => Queue(":\n\n"), null, TimeSpan.Zero, KeepAliveInterval);
        _ = tail.RunAsync(node, [.. switches, ("-follow", "yes")], json => Queue($"data: {json}\n\n"), end.Token)
            .ContinueWith(_ => frames.Writer.TryComplete(), TaskScheduler.Default);
        try
        {
            await foreach (var frame in frames.Reader.ReadAllAsync(end.Token))
                await context.Response.WriteAsync(frame, end.Token);
        }
        catch (OperationCanceledException)
        {
            // The client has disconnected, or the stream was ended so that the client has to authenticate again.
        }
        finally
        {
            await end.CancelAsync();
        }

        // If the queue is full, the stream ends, so that no event is skipped silently.
        void Queue(string frame) => _ = frames.Writer.TryWrite(frame) || frames.Writer.TryComplete();
    }
}
