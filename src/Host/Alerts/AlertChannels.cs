using System.Net.Mail;
using System.Text.Json.Nodes;
using HaActors.Config;
using HaActors.Net.Health.Programs;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>Creates a target for each configured channel: mail, webhook, ntfy, PagerDuty or program.</summary>
internal static class AlertChannels
{
    /// <summary>The keys in <c>ha.alerts</c> give plain names such as "webhook", which stored alerts and older peers also use.</summary>
    public static IEnumerable<AlertTarget> ListTargets(AlertSettings settings) =>
        from target in settings.Targets
        from channel in ListChannels(settings, target)
        let name = target.Name.Length == 0 ? channel.Name : $"{channel.Name} ({target.Name})"
        select channel with { Name = name, ConfiguredName = target.Name, Filter = new(target.MinLevel, target.Sites) };

    /// <inheritdoc cref="AlertTarget.TrySendAsync"/>
    public static async Task<string?> TryPingAsync(string url) =>
        (await AlertAttempt.RunAsync(cancel => AlertWebClient.Default.SendAsync(new Uri(url), body: null, cancel)))?.Reason;

    private static IEnumerable<AlertTarget> ListChannels(AlertSettings settings, AlertTargetSettings target)
    {
        // Each recipient is a target, so that retries for a rejected one do not flood the others.
        foreach (var recipient in target.MailTo.Distinct())
            yield return new($"mail to {recipient}", (alert, cancel) => SendMailAsync(settings, recipient, alert, cancel));
        if (!target.Webhook.IsEmpty)
            yield return new("webhook", (alert, cancel) => CallWebhookAsync(target.Webhook.ToUri(), alert, cancel));
        if (!target.Ntfy.IsEmpty)
            yield return new("ntfy", (alert, cancel) => PublishToNtfyAsync(target.Ntfy.ToUri(), alert, cancel));
        if (target.PagerDutyKey.Length > 0)
            yield return new("pagerduty", (alert, cancel) => PagerDutyEvents.SendAsync(target, alert, cancel)) { IsPerCause = true };
        if (!target.Program.IsEmpty)
            yield return new("program", (alert, cancel) => RunProgramAsync(target, alert, cancel));
    }

    private static async Task SendMailAsync(AlertSettings settings, string recipient, Alert alert, CancellationToken cancel)
    {
        var server = settings.Smtp.IsEmpty ? new Uri("smtp://127.0.0.1") : settings.Smtp.ToUri();
        var login = AlertWebClient.LoginOf(server);
        var name = settings.MailHelo.Length > 0 ? settings.MailHelo : await AlertMailer.FindFullHostNameAsync(cancel);
        using var client = new AlertMailer { LocalDomain = name };
        await client.OpenAsync(server, login, cancel);
        await client.SubmitAsync(AlertMailer.SelectSender(settings.MailFrom, login, name), new MailAddress(recipient), alert, cancel);
    }

    private static Task CallWebhookAsync(Uri url, Alert alert, CancellationToken cancel) =>
        AlertWebClient.Default.SendAsync(url, WebhookBody.Create(url, alert), cancel);

    // ntfy accepts JSON only at its root, with the topic in the body.
    private static Task PublishToNtfyAsync(Uri topic, Alert alert, CancellationToken cancel)
    {
        var body = new JsonObject
        {
            ["topic"] = topic.Segments[^1],
            ["title"] = alert.Title,
            ["message"] = alert.Message,
            ["priority"] = alert.Level == "bad" ? 5 : 3,
        };
        return AlertWebClient.Default.SendAsync(new Uri(topic, $"./{topic.Query}"), body, cancel);
    }

    private static async Task RunProgramAsync(AlertTargetSettings settings, Alert alert, CancellationToken cancel)
    {
        string[] environment =
        [
            $"HA_NODE={alert.Node}", $"HA_EVENT={alert.EventName}", $"HA_LEVEL={alert.Level}", $"HA_TITLE={alert.Title}",
            $"HA_MESSAGE={alert.Message}", $"HA_JSON={alert.ToJson().ToJsonString()}",
        ];
        var arguments = settings.Program[1..];
        var call = new ProgramCall(settings.Program[0], arguments, environment, AlertAttempt.Timeout, TimeSpan.Zero)
        {
            User = settings.User,
        };
        var result = await new ProgramRunner().RunAsync(call, cancel);
        if (result.Ok)
            return;

        // The program may repeat a token from its arguments. A short one would match ordinary words.
        var detail = arguments.Where(word => word.Length >= 6).Aggregate(result.Detail, (text, word) => text.Replace(word, Secrets.Hidden));
        throw new IOException(Secrets.HideInText(detail));
    }
}
