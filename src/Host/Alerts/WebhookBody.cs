using System.Text.Json.Nodes;
using HaActors.Net.Common;

namespace HaActors.Host.Alerts;

/// <summary>
/// Adapts a webhook's JSON to a known service. It recognizes the service by its URL, because Slack and Mattermost give some of the
/// added keys another meaning.
/// </summary>
internal static class WebhookBody
{
    // Discord accepts 2,000 characters.
    private const int MaxDiscordLength = 1900;

    public static JsonObject Create(Uri url, Alert alert)
    {
        var body = alert.ToJson();
        switch (url.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            case ["api", .., "webhooks", _, _]:
                AddDiscordKeys(body, alert);
                break;
            case [.., "workflows", _, "triggers", _, "paths", "invoke"]:
                AddTeamsKeys(body, alert);
                break;
            case ["v1", "spaces", _, "messages"]:
                return CreateGoogleChatMessage(alert);
            case [.., "message"] when url.Query.Contains("token=", StringComparison.Ordinal):
                // Gotify's app shows no notification at the default priority, and makes a sound from 4 on.
                body["priority"] = alert.Level == "bad" ? 8 : 5;
                break;
        }

        return body;
    }

    // Google Chat rejects unknown keys. It has no escape for the < that begins a mention or a link.
    private static JsonObject CreateGoogleChatMessage(Alert alert) =>
        new() { ["text"] = $"HaActors {alert.Label}\n```\n{alert.Message.Replace('`', '\'').Replace('<', '‹')}\n```" };

    private static void AddDiscordKeys(JsonObject body, Alert alert)
    {
        var text = alert.Message.Replace('`', '\'');
        body["content"] = $"HaActors {alert.Label}\n```\n{PrintableText.Truncate(text, MaxDiscordLength)}\n```";
        body["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() };
    }

    // Unlike a TextBlock, a RichTextBlock interprets no Markdown.
    private static void AddTeamsKeys(JsonObject body, Alert alert)
    {
        var blocks = from line in alert.Message.Split('\n').Prepend($"HaActors {alert.Label}")
                     let run = new JsonObject { ["type"] = "TextRun", ["text"] = line }
                     select new JsonObject { ["type"] = "RichTextBlock", ["inlines"] = new JsonArray(run) };
        var card = new JsonObject { ["type"] = "AdaptiveCard", ["version"] = "1.2", ["body"] = new JsonArray([.. blocks]) };
        var attachment = new JsonObject { ["contentType"] = "application/vnd.microsoft.card.adaptive", ["content"] = card };
        body["type"] = "message";
        body["attachments"] = new JsonArray(attachment);
    }
}
