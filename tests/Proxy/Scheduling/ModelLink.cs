using HaActors.Proxy.Core;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Tests.Scheduling;

/// <summary>A request on a <see cref="ModelLink"/>. Times are seconds.</summary>
/// <param name="RepeatsUntil">Until this time, the client sends the request again as soon as it has the response.</param>
internal sealed record ModelRequest(string Kind, int Length, Priority? Priority, ResponseUse Use, double Start = 0, double RepeatsUntil = 0)
{
    public bool HasLength { get; init; } = true;
}

/// <summary>What the client and the server saw of one response.</summary>
internal sealed class ModelResponse(ModelRequest request)
{
    // A Unix socket accepts about this much at a time.
    private const int WriteSize = 200_000;

    private long _written = WriteSize;

    public ModelRequest Request => request;

    /// <summary>The seconds until the client had the response.</summary>
    public double Duration { get; set; }

    /// <summary>The seconds until the server had written it, which gunicorn limits.</summary>
    public double ServerDuration { get; private set; }

    /// <summary>The longest wait of the server between two writes, which nginx limits.</summary>
    public double ServerStall { get; private set; }

    public int ReadAhead { get; set; }

    public void ReadFromServer(long sent, double now)
    {
        while (_written < request.Length && sent + ReadAhead >= _written)
        {
            ServerStall = Math.Max(ServerStall, now - request.Start - ServerDuration);
            ServerDuration = now - request.Start;
            _written += WriteSize;
        }
    }
}

/// <summary>Sends responses through a <see cref="SendQueue"/> over a link of a fixed speed, in virtual time.</summary>
internal static class ModelLink
{
    /// <returns>The first response to each request.</returns>
    public static ModelResponse[] Run(IEnumerable<ModelRequest> requests, int bytesPerSecond, bool followsPriorities)
    {
        ModelResponse[] responses = [.. requests.Select(request => new ModelResponse(request))];
        var future = new Queue<ModelResponse>(responses.OrderBy(response => response.Request.Start));
        var queue = new SendQueue();
        var (now, id) = (0.0, 0);
        while (queue.Count > 0 || future.Count > 0)
        {
            if (queue.Count == 0)
                now = Math.Max(now, future.Peek().Request.Start);
            while (future.TryPeek(out var next) && next.Request.Start <= now)
                Open(future.Dequeue());
            Send(queue.Dequeue(Milliseconds())!);
        }

        return responses;

        long Milliseconds() => (long)(now * 1000);

        void Open(ModelResponse response)
        {
            var (ticket, request) = (new SendTicket(response), response.Request);
            ticket.Begin(id++);
            queue.Open(ticket, followsPriorities ? request.Priority : null);
            ticket.Describe(new ResponseTraits(request.Use, request.HasLength ? request.Length : 0, bytes =>
            {
                response.ReadAhead = bytes;
                response.ReadFromServer(ticket.Sent, now);
            }));
            ticket.IsInteractive = request.Kind == "events";
            queue.Enqueue(ticket, Milliseconds());
        }

        void Send(SendTicket ticket)
        {
            var response = (ModelResponse)ticket.Stream;
            var request = response.Request;
            var count = (int)Math.Min(SendQueue.TurnSize, request.Length - ticket.Sent);
            now += (double)count / bytesPerSecond;
            ticket.Sent += count;
            queue.OnProgress(count, Milliseconds());
            response.ReadFromServer(ticket.Sent, now);
            response.Duration = now - request.Start;
            if (ticket.Sent < request.Length)
                queue.Enqueue(ticket, Milliseconds());
            else if (now < request.RepeatsUntil)
                Open(new ModelResponse(request with { Start = now }));
        }
    }
}
