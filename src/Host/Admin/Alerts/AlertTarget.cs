using System.Net;
using System.Net.Mail;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using HaActors.Actors.Model.Alerts;
using HaActors.Config;
using HaActors.Net.Common;
using HaActors.Net.Health.Programs;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>One way to reach the operator.</summary>
/// <param name="Name">Unique, and without secrets.</param>
internal sealed record AlertTarget(string Name, Func<Alert, CancellationToken, Task> Send)
{
    /// <summary>How long one attempt may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public AlertFilter Filter { get; init; } = AlertFilter.All;

    /// <summary>True if a message may have only one cause.</summary>
    public bool IsPerCause { get; init; }

    /// <summary>The keys in <c>ha.alerts</c> give plain names such as "webhook", which stored alerts and older peers also use.</summary>
    public static IEnumerable<AlertTarget> ListAll(AlertSettings settings) =>
        from target in settings.Targets
        from channel in ListChannels(settings, target)
        let name = target.Name.Length == 0 ? channel.Name : $"{channel.Name} ({target.Name})"
        select channel with { Name = name, Filter = new(target.MinLevel, target.Sites) };

    /// <inheritdoc cref="TrySendAsync"/>
    public static Task<string?> TryPingAsync(string url) =>
        TryAsync(cancel => AlertWebClient.Default.SendAsync(new Uri(url), body: null, cancel));

    /// <summary>Returns the reason for a failed attempt.</summary>
    public static string Describe(Exception error) => error is OperationCanceledException
        ? "the connection timed out"
        : Secrets.HideInText(PrintableText.From(error.GetBaseException().Message)).TrimEnd('.');

    /// <summary>Connects to a target or a proxy. The system's own text for a failed lookup does not mention DNS.</summary>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancel)
    {
        try
        {
            return await Connector.ConnectTcpAsync(server, cancel);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain)
        {
            var reason = e.SocketErrorCode == SocketError.TryAgain ? "no DNS server responded" : "DNS has no address for it";
            throw new IOException($"cannot resolve {server.Host}: {reason}");
        }
    }

    /// <summary>Makes one attempt. Returns null on success, otherwise the reason, which contains no URL or login.</summary>
    public Task<string?> TrySendAsync(Alert alert) => TryAsync(cancel => Send(alert, cancel));

    /// <summary>A target that has had an alert gets its end. It gets the changes in between only if they concern it.</summary>
    public bool Awaits(AlertEntry entry)
    {
        if (!entry.IsOwedTo(Name))
            return false;

        // The filter admits an end that lists no site, but a released target has had its own.
        if (entry.Released.Contains(Name))
            return entry.Sites.Length > 0 && Filter.Admits(entry);
        return Filter.Admits(entry) || entry.State == AlertState.Closed || entry.Reason == AlertReason.Eased || IsBehind(entry);
    }

    /// <summary>Returns an entry as this target gets it.</summary>
    public AlertEntry Adapt(AlertEntry entry) => IsBehind(entry) ? DescribeEarlierEnd(entry) : Filter.Narrow(entry);

    /// <summary>True if an alert for other targets has replaced a recovery that this one has not accepted.</summary>
    public bool IsBehind(AlertEntry entry) => entry.Behind.Contains(Name) && !Filter.Admits(entry);

    /// <summary>Returns the open alert that the last of this target's sites have left with a recovery, or null.</summary>
    public AlertEntry? FindEndedBy(AlertEntry recovery, IEnumerable<AlertEntry> entries) =>
        recovery.Reason != AlertReason.Recovered ? null : entries.FirstOrDefault(open =>
            open is { State: AlertState.Open, IsBad: true } && open.Since == recovery.Since && !Filter.Admits(open)
            && SiteAlertKey.CauseOf(open.Key) == SiteAlertKey.CauseOf(recovery.Key));

    // Only the key of the earlier alert is left.
    private static AlertEntry DescribeEarlierEnd(AlertEntry entry) =>
        new(entry.Key, AlertState.Closed, entry.Node, IsBad: false, $"the earlier alert about {entry.Key}", "")
        {
            Reason = AlertReason.Recovered,
        };

    private static IEnumerable<AlertTarget> ListChannels(AlertSettings settings, AlertTargetSettings target)
    {
        // Each recipient is a target, so that retries for a rejected one do not flood the others.
        foreach (var recipient in target.MailTo.Distinct())
            yield return new($"mail to {recipient}", (alert, cancel) => SendMailAsync(settings, recipient, alert, cancel));
        if (target.Webhook.Length > 0)
            yield return new("webhook", (alert, cancel) => CallWebhookAsync(new Uri(target.Webhook), alert, cancel));
        if (target.Ntfy.Length > 0)
            yield return new("ntfy", (alert, cancel) => PublishToNtfyAsync(new Uri(target.Ntfy), alert, cancel));
        if (target.PagerDutyKey.Length > 0)
            yield return new("pagerduty", (alert, cancel) => PagerDutyEvents.SendAsync(target, alert, cancel)) { IsPerCause = true };
        if (!target.Program.IsEmpty)
            yield return new("program", (alert, cancel) => RunProgramAsync(target, alert, cancel));
    }

    private static async Task<string?> TryAsync(Func<CancellationToken, Task> attempt)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            await attempt(timeout.Token).WaitAsync(timeout.Token);
            return null;
        }
        catch (Exception e)
        {
            return timeout.IsCancellationRequested ? $"no response within {Timeout.TotalSeconds} s" : Describe(e);
        }
    }

    private static async Task SendMailAsync(AlertSettings settings, string recipient, Alert alert, CancellationToken cancel)
    {
        var server = new Uri(settings.Smtp.Length > 0 ? settings.Smtp : "smtp://127.0.0.1");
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
        var call = new ProgramCall(settings.Program[0], arguments, environment, Timeout, TimeSpan.Zero) { User = settings.User };
        var result = await new ProgramRunner().RunAsync(call, cancel);
        if (result.Ok)
            return;

        // The program may repeat a token from its arguments. A short one would match ordinary words.
        var detail = arguments.Where(word => word.Length >= 6).Aggregate(result.Detail, (text, word) => text.Replace(word, Secrets.Hidden));
        throw new IOException(Secrets.HideInText(detail));
    }
}
