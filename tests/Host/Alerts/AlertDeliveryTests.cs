using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using HaActors.Actors.Model.Alerts;
using HaActors.Config;
using HaActors.Host.Alerts;
using HaActors.Host.Tests.Proxy;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Alerts;

public sealed class AlertDeliveryTests
{
    private static readonly Alert Markup = new(
        AlertEvent.Alert, "h1", default,
        [new("k", AlertState.Open, "h1", true, "<!channel> ```\r\nBcc: x", "a.test") { Command = "look" }]);

    [Fact]
    public async Task Webhook_gets_json_in_which_names_stay_text()
    {
        await using var server = new TestServer(_ => Task.CompletedTask);

        Assert.Null(await SendAsync($"webhook = \"http://{server.Endpoint}/hook\""));

        var json = JsonNode.Parse(Assert.Single(server.Requests).Body)!;
        Assert.StartsWith("HaActors CRITICAL\n```\nCause: &lt;!channel&gt; '''??Bcc: x\nSites: a.test\nNext: look\n", $"{json["text"]}");
        Assert.Equal("alert bad a.test", $"{json["event"]} {json["level"]} {json["sites"]![0]}");
    }

    [Fact]
    public async Task Ntfy_gets_the_topic_at_its_root_with_the_login()
    {
        await using var server = new TestServer(_ => Task.CompletedTask);

        Assert.Null(await SendAsync($"ntfy = \"http://u:p%40@{server.Endpoint}/ops\""));

        var request = Assert.Single(server.Requests);
        Assert.Equal(("POST /", "Basic dTpwQA=="), (request.Line, request.Headers["Authorization"]));
        Assert.Equal("ops", $"{JsonNode.Parse(request.Body)!["topic"]}");
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("user:hunter2@", false)]
    public async Task Server_without_tls_gets_mail_but_never_a_login(string login, bool isSent)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var received = ReceiveMailAsync(listener);

        var error = await SendAsync($"mail = \"ops@a.test\", smtp = \"smtp://{login}{listener.LocalEndpoint}\"");

        var lines = await received.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal((isSent, isSent), (error is null, lines.Contains("Sites: a.test")));
        Assert.DoesNotContain(lines, line => line.Split(' ')[0] is "AUTH" or "Bcc:");
    }

    [Fact]
    public async Task Untrusted_mail_server_is_refused_without_a_download_of_its_issuer()
    {
        using TcpListener server = new(IPAddress.Loopback, 0), issuer = new(IPAddress.Loopback, 0);
        server.Start();
        issuer.Start();
        using var certificate = StrangerCertificate.Create(issuer.LocalEndpoint);

        var sent = SendAsync($"mail = \"ops@a.test\", smtp = \"smtps://{server.LocalEndpoint}\"");
        using var client = await server.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromSeconds(30));
        await using var tls = new SslStream(client.GetStream());
        await Record.ExceptionAsync(() => tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
        }));

        Assert.Contains("certificate", await sent);
        Assert.False(issuer.Pending());
    }

    [Fact]
    public async Task Test_command_reports_each_target_without_its_secrets()
    {
        await using var server = new TestServer(context =>
        {
            context.Response.StatusCode = 302;
            return Task.CompletedTask;
        });

        var result = await AlertCommands.TestAsync(Read($"""
            webhook = "http://{server.Endpoint}/hunter2", program = ["/bin/sh", "-c", "test $HA_EVENT = test"]
            """));

        Assert.False(result.Ok);
        Assert.Equal($"webhook: failed: {server.Endpoint.Address} responded with status 302\nprogram: sent", result.Text);
    }

    [Theory]
    [InlineData("webhook", "ftp://a.test/hunter2")]
    [InlineData("ping", "a.test/hunter2")]
    [InlineData("ntfy", "https://a.test/hunter2/")]
    [InlineData("smtp", "imap://hunter2@a.test")]
    public void Invalid_url_is_refused_without_showing_it(string key, string url)
    {
        var error = TestConfig.ReadSingleError(TestConfig.Node + $"ha.alerts {{ mail = \"ops@a.test\", {key} = \"{url}\" }}");

        Assert.Equal($"ha.alerts.{key}", error.Path);
        Assert.DoesNotContain("hunter2", $"{error}" + Secrets.Redact(error.Path, url));
    }

    [Theory]
    [InlineData("mail-helo = lb.example.com", "EHLO lb.example.com", "MAIL FROM:<haactors@lb.example.com>")]
    [InlineData("mail-helo = lb.example.com, mail-from = \"lb@a.test\"", "EHLO lb.example.com", "MAIL FROM:<lb@a.test>")]
    public async Task Mail_uses_the_configured_names(string keys, string greeting, string sender) =>
        Assert.Equal([greeting, sender], (await SendMailAsync(keys)).Take(2));

    [Fact]
    public async Task Mail_greets_with_a_full_name_or_an_address() =>
        Assert.Matches(@"^EHLO (\S+\.\S+|\[127\.0\.0\.1\])$", (await SendMailAsync(""))[0]);

    [Theory]
    [InlineData("alerts@a.test", "alerts@a.test")]
    [InlineData("apikey", "haactors@lb.a.test")]
    public void Login_is_the_sender_if_it_is_an_address(string login, string sender) =>
        Assert.Equal(sender, AlertMailer.SelectSender("", new(login, ""), "lb.a.test").Address);

    [Theory]
    [InlineData(200, 0)]
    [InlineData(403, 1)]
    public async Task Proxy_is_used_only_if_the_direct_request_fails(int directStatus, int proxied)
    {
        await using var direct = Responding(directStatus, "");
        await using var proxy = Responding(200, "");
        var client = new AlertWebClient(new WebProxy($"http://{proxy.Endpoint}"));

        await client.SendAsync(new Uri($"http://{direct.Endpoint}/hook"), Markup.ToJson(), CancellationToken.None);

        Assert.Equal(Enumerable.Repeat("POST /hook", proxied), proxy.Requests.Select(request => request.Line));
    }

    [Theory]
    [InlineData("webhook", 404, "Cannot POST /hunter2", "status 404: Cannot POST /")]
    [InlineData("ping", 200, "OK (not found)", "status 200: OK (not found)")]
    public async Task Rejection_is_quoted_without_the_url(string key, int status, string body, string expected)
    {
        await using var server = Responding(status, body);

        var result = await AlertCommands.TestAsync(Read($"{key} = \"http://{server.Endpoint}/hunter2\""));

        Assert.False(result.Ok);
        Assert.Contains(expected, result.Text);
        Assert.DoesNotContain("hunter2", result.Text);
    }

    [Theory]
    [InlineData("services/T0/B0/KEY", "")]
    [InlineData("api/webhooks/1/KEY", "content allowed_mentions")]
    [InlineData("api/webhooks/1/KEY/slack", "")]
    [InlineData("workflows/1/triggers/manual/paths/invoke?sig=KEY", "type attachments")]
    [InlineData("message?token=KEY", "priority")]
    public void Known_service_gets_its_keys(string path, string keys)
    {
        var body = WebhookBody.Create(new Uri($"https://chat.test/{path}"), Markup);

        Assert.Equal(keys, string.Join(' ', body.Select(each => each.Key).Except(Markup.ToJson().Select(each => each.Key))));
    }

    private static TestServer Responding(int status, string body) => new(context =>
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(body);
    });

    private static async Task<List<string>> SendMailAsync(string keys)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var received = ReceiveMailAsync(listener);
        Assert.Null(await SendAsync($"mail = \"ops@a.test\", smtp = \"smtp://{listener.LocalEndpoint}\"\n{keys}"));
        return await received.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static NodeConfiguration Read(string keys) => TestConfig.ReadValid(TestConfig.Node + $"ha.alerts {{ {keys} }}").Services;

    private static Task<string?> SendAsync(string keys) => AlertChannels.ListTargets(Read(keys).Alerts).Single().TrySendAsync(Markup);

    private static async Task<List<string>> ReceiveMailAsync(TcpListener listener)
    {
        using var client = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        List<string> lines = [];
        client.Client.Send("220 ready\r\n"u8);
        while (await reader.ReadLineAsync() is { } line and not "QUIT")
        {
            lines.Add(line);
            client.Client.Send(line.Split(' ')[0] switch
            {
                "EHLO" => "250-hello\r\n250 AUTH LOGIN\r\n"u8,
                "DATA" => "354 continue\r\n"u8,
                "MAIL" or "RCPT" or "." => "250 ok\r\n"u8,
                _ => [],
            });
        }

        return lines;
    }
}
