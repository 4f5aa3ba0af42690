using System.Text.Json.Nodes;
using HaActors.Host.Tests.Proxy;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Alerts;

/// <summary>PagerDuty's Events API v2 for one service, with the rules of "Send an Alert Event" and "Events API Rate Limits".</summary>
internal sealed class PagerDutyStandIn : IAsyncDisposable
{
    public const string Key = "0123456789abcdef0123456789abcdef";

    private const int MaxBytes = 512 * 1024, MaxSummary = 1024, MaxDedupKey = 255;

    private readonly TestServer _server;

    public PagerDutyStandIn() => _server = new TestServer(RespondAsync);

    public string Url => $"http://{_server.Endpoint}/v2/enqueue";

    /// <summary>The severity of each open incident, by its key.</summary>
    public Dictionary<string, string> Open { get; } = [];

    /// <summary>"opened KEY" and "resolved KEY".</summary>
    public List<string> Log { get; } = [];

    /// <summary>The keys of the open incidents that a responder has acknowledged.</summary>
    public HashSet<string> Acknowledged { get; } = [];

    /// <summary>The severity of each trigger that has reached a responder. One for an acknowledged incident does not.</summary>
    public List<string> Pages { get; } = [];

    /// <summary>The action of each request, including the refused ones.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>Selects the events that get status 400.</summary>
    public Func<string, bool> RejectsKey { get; set; } = _ => false;

    /// <summary>True if a trigger takes effect, but its sender gets an error, as after a timeout.</summary>
    public bool LosesTriggerResponses { get; set; }

    /// <summary>True if each resolution gets status 500, and has no effect.</summary>
    public bool FailsResolutions { get; set; }

    /// <summary>The calls that the rate limit still allows.</summary>
    public int Allowance { get; set; } = 120;

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    public void AcknowledgeAll() => Acknowledged.UnionWith(Open.Keys);

    private (int Status, string Text) Enqueue(string body)
    {
        var json = JsonNode.Parse(body)!;
        var action = $"{json["event_action"]}";
        var id = $"{json["dedup_key"] ?? Guid.NewGuid()}";
        Requests.Add(action);
        if (Allowance-- <= 0)
            return (429, "Request Limit Exceeded");
        if ((body.Length > MaxBytes || RejectsKey(id) ? "invalid event" : FindError(json)) is { } error)
            return (400, error);
        if (FailsResolutions && action == "resolve")
            return (500, "Internal Server Error");

        var severity = $"{json["payload"]?["severity"]}";
        if (action == "trigger" && !Acknowledged.Contains(id))
            Pages.Add(severity);
        if (action == "trigger" && Open.TryAdd(id, severity))
            Log.Add($"opened {id}");
        if (action == "resolve" && Open.Remove(id))
            Log.Add($"resolved {id}");
        Acknowledged.IntersectWith(Open.Keys);
        return LosesTriggerResponses && action == "trigger" ? (504, "Gateway Timeout") : (202, """{"status":"success"}""");
    }

    private static string? FindError(JsonNode json)
    {
        var payload = json["payload"];
        var id = $"{json["dedup_key"]}";
        if ($"{json["routing_key"]}" != Key)
            return $"Invalid routing key {json["routing_key"]}";
        if (id.Length > MaxDedupKey)
            return "dedup_key is too long";
        if ($"{json["event_action"]}" is "resolve" or "acknowledge")
            return id.Length == 0 ? "dedup_key is missing" : null;
        if ($"{json["event_action"]}" != "trigger")
            return "event_action is invalid";
        if ($"{payload?["summary"]}".Length is 0 or > MaxSummary || $"{payload!["source"]}".Length == 0)
            return "summary or source is invalid";
        if ($"{payload["severity"]}" is not ("critical" or "error" or "warning" or "info"))
            return "severity is invalid";
        return payload["custom_details"] is null or JsonObject ? null : "custom_details is not an object";
    }

    private Task RespondAsync(HttpContext context)
    {
        var request = _server.Requests.Last();
        var (status, text) = request.Line == "POST /v2/enqueue" ? Enqueue(request.Body) : (404, "Not Found");
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(text);
    }
}
