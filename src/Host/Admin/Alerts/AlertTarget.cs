using System.Net;
using System.Net.Mail;
using System.Net.Mime;
using System.Text;
using System.Text.Json.Nodes;
using HaActors.Config;
using HaActors.Net.Common;
using HaActors.Net.Health.Programs;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>One way to reach the operator.</summary>
/// <param name="Name">Unique, and without secrets.</param>
internal sealed record AlertTarget(string Name, Func<Alert, CancellationToken, Task> Send)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public static IEnumerable<AlertTarget> ListAll(AlertSettings settings)
    {
        // Each recipient is a target, so that retries for a rejected one do not flood the others.
        foreach (var recipient in settings.MailTo.Distinct())
            yield return new($"mail to {recipient}", (alert, cancel) => SendMailAsync(settings, recipient, alert, cancel));
        if (settings.Webhook.Length > 0)
            yield return new("webhook", (alert, cancel) => RequestAsync(new Uri(settings.Webhook), alert.ToJson(), cancel));
        if (settings.Ntfy.Length > 0)
            yield return new("ntfy", (alert, cancel) => PublishToNtfyAsync(new Uri(settings.Ntfy), alert, cancel));
        if (!settings.Program.IsEmpty)
            yield return new("program", (alert, cancel) => RunProgramAsync(settings, alert, cancel));
    }

    /// <inheritdoc cref="TrySendAsync"/>
    public static Task<string?> TryPingAsync(string url) => TryAsync(cancel => RequestAsync(new Uri(url), body: null, cancel));

    /// <summary>Makes one attempt. Returns null on success, otherwise the reason, which contains no URL or login.</summary>
    public Task<string?> TrySendAsync(Alert alert) => TryAsync(cancel => Send(alert, cancel));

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
            return timeout.IsCancellationRequested
                ? $"no response within {Timeout.TotalSeconds} s"
                : PrintableText.From(e.GetBaseException().Message).TrimEnd('.');
        }
    }

    private static async Task SendMailAsync(AlertSettings settings, string recipient, Alert alert, CancellationToken cancel)
    {
        var server = new Uri(settings.Smtp.Length > 0 ? settings.Smtp : "smtp://127.0.0.1");
        var sender = new MailAddress(settings.MailFrom.Length > 0 ? settings.MailFrom : $"haactors@{Dns.GetHostName()}");
        using var client = new AlertMailer();
        await client.OpenAsync(server, LoginOf(server), cancel);
        await client.SubmitAsync(sender, new MailAddress(recipient), alert, cancel);
    }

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
        return RequestAsync(new Uri(topic, $"./{topic.Query}"), body, cancel);
    }

    private static async Task RequestAsync(Uri url, JsonObject? body, CancellationToken cancel)
    {
        // A redirect would turn the POST into a GET, and lose the message.
        using var client = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            ConnectCallback = Connector.ConnectHttpAsync,
            SslOptions = { CertificateChainPolicy = ChainPolicy.Create() },
        });
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Headers.UserAgent.ParseAdd("haactors");
        if (body is not null)
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, MediaTypeNames.Application.Json);
        if (LoginOf(url) is { } login)
        {
            var credentials = Encoding.UTF8.GetBytes($"{login.UserName}:{login.Password}");
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(credentials));
        }

        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        if (!response.IsSuccessStatusCode)
            throw new IOException($"{url.Host} responded with status {(int)response.StatusCode}");
    }

    private static async Task RunProgramAsync(AlertSettings settings, Alert alert, CancellationToken cancel)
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

    private static NetworkCredential? LoginOf(Uri url)
    {
        var parts = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        return url.UserInfo.Length == 0 ? null : new NetworkCredential(parts[0], parts.ElementAtOrDefault(1));
    }
}
