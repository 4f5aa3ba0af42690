using System.Text;
using System.Text.Json.Nodes;
using HaActors.Host.Tests.Proxy;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Alerts;

/// <summary>An incoming webhook of Google Chat, with the rules of the method spaces.messages.create.</summary>
internal sealed class GoogleChatStandIn : IAsyncDisposable
{
    private const string Target = "/v1/spaces/AAAA/messages?key=hunter2&token=hunter3%3D";
    private const int MaxBytes = 32_000;

    // The fields of the resource Message that a client may set.
    private static readonly string[] Fields = ["text", "cards", "cardsV2", "thread", "fallbackText", "accessoryWidgets"];

    private readonly TestServer _server;

    public GoogleChatStandIn() => _server = new TestServer(RespondAsync);

    public string Url => $"http://{_server.Endpoint}{Target}";

    public List<string> Texts { get; } = [];

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static string? FindError(TestServer.Request request, JsonObject message)
    {
        if (request.Target != Target)
            return "Missing or malformed token";
        if (message.Select(field => field.Key).Except(Fields).FirstOrDefault() is { } unknown)
            return $"Invalid JSON payload received. Unknown name {unknown} at 'message': Cannot find field.";
        if (Encoding.UTF8.GetByteCount(request.Body) > MaxBytes)
            return "The message is too large.";
        return $"{message["text"] ?? message["cardsV2"]}".Length == 0 ? "Message cannot be empty." : null;
    }

    private Task RespondAsync(HttpContext context)
    {
        var request = _server.Requests.Last();
        var message = JsonNode.Parse(request.Body)!.AsObject();
        var error = FindError(request, message);
        if (error is null)
            Texts.Add($"{message["text"]}");
        context.Response.StatusCode = error is null ? 200 : 400;
        return context.Response.WriteAsync(error ?? "{}");
    }
}
