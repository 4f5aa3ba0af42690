using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Config;
using HaActors.Host.Logging;
using HaActors.Host.Preflight;
using HaActors.Host.Tests.Proxy.Guards;
using HaActors.Net.Passwords;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Proxy;

public sealed class AccessLogTests : ConfiguredProxyTest
{
    private const string Trace = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Json_log_line_has_the_request_id_and_traceparent_that_the_server_received(bool http2)
    {
        UsesHttp2 = http2;
        var users = Files.Write("users", $"bob:{PasswordHash.Create("right")}");
        Configure(Rules("set-header X-Copy %[unique-id]", $"basic-auth {users}")
            + "log-format = json, request-id-header = X-Request-Id, "
            + "capture-request-headers = [X-None, X-A], capture-response-headers = Server");

        for (var i = 0; i < 2; i++)
        {
            await GetAsync(
                "/a?b&c", BasicAuthTests.Login("bob:right"), $"traceparent: {Trace}", "X-Request-Id: mine", "X-A: \"\\", "Host: h");
            var (line, sent) = (JsonNode.Parse(await NextLogLineAsync())!, App.Requests.Last().Headers);
            string[] keys = ["request_id", "request_id", "traceparent", "user", "host", "uri", "server"];
            Assert.Equal([sent["X-Request-Id"], sent["X-Copy"], Trace, "bob", "h", "/a?b&c", "s1"], keys.Select(key => $"{line[key]}"));
            Assert.Equal((200, Trace), ((int)line["status"]!, sent["traceparent"]));
            Assert.Equal(("\"\\", "Kestrel"), ($"{line["request_headers"]!["X-A"]}", $"{line["response_headers"]!["Server"]}"));
        }

        Assert.Equal(2, App.Requests.DistinctBy(request => Guid.Parse(request.Headers["X-Request-Id"])).Count());
    }

    [Theory]
    [InlineData("json")]
    [InlineData("""{"request":"%r","headers":"%hr","trace":"%traceparent","status":%ST}""")]
    public async Task Json_log_line_is_valid_for_any_byte_value_and_any_field_length(string format)
    {
        string[] names = ["User-Agent", "Referer", "traceparent", "X-A", "X-B"];
        Configure(Rules("deny") + $"log-format = {JsonSerializer.Serialize(format)}\n"
            + $"capture-request-headers = {JsonSerializer.Serialize(names.Select(name => $"{name} 256"))}");
        foreach (var unit in Enumerable.Range(0, 256).Select(code => $"{(char)code}").Append("\xE2\x82\xAC").Append("\xF0\x9F\x98\x80"))
        {
            var headers = names.Select(name => $"{name}: x{string.Concat(Enumerable.Repeat(unit, 300))}\r\n");
            await SendRawAsync($"GET /{new string('\\', 2000)} HTTP/1.0\r\n{string.Concat(headers)}\r\n");
        }

        for (var i = 0; i < 258; i++)
            Assert.InRange((int)JsonNode.Parse(await NextLogLineAsync())!["status"]!, 400, 403);
    }

    [Fact]
    public async Task Long_json_log_line_reaches_syslog_without_truncation()
    {
        using var daemon = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        Log.Configure(new SyslogSink(new SyslogTarget(daemon.Client.LocalEndPoint!, 16, "h1", "edge")), sample: 1);
        Configure("log-format = json");
        var target = $"/{new string('a', 1000)}";
        await GetAsync(target);
        var message = Encoding.UTF8.GetString((await daemon.ReceiveAsync().WaitAsync(Patience)).Buffer);
        Assert.Equal(target, $"{JsonNode.Parse(message[message.IndexOf('{')..])!["uri"]}");
    }

    [Theory]
    [InlineData(403, "<p>Request ID: {0}</p>\n")]
    [InlineData(404, "Quote {0} to us.")]
    public async Task Error_page_shows_the_same_request_id_as_the_log(int status, string end)
    {
        var page = Files.Write("404", "Quote %[unique-id] to us.");
        Configure(Rules($"deny {status}") + $"log-format = \"%ID\", request-id-header = X-Id, error-files.404 = \"{page}\"");
        var (response, id) = (await GetAsync("/"), await NextLogLineAsync());
        Assert.Equal([id], response.Headers.GetValues("X-Id"));
        Assert.EndsWith(end.Replace("{0}", id), await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Reload_can_enable_the_log_change_its_file_and_disable_it()
    {
        Log.Configure(null, sample: 1);
        Configure("log-format = \"%HU\"");
        var reload = SessionLogs.CreateReloadHandler(
            target => Log.Configure(target is null ? null : new FileSink(target.File), sample: 1), LoggingTo(""), NullLogger.Instance);
        await GetAsync("/unlogged");
        foreach (var file in new[] { Files.Write("first", ""), Files.Write("second", "") })
        {
            reload(LoggingTo(file));
            // A batch that is being written may still take a line to the former file.
            for (var i = 0; i < 1000 && File.ReadAllText(file).Length == 0; i++)
                await Task.WhenAll(GetAsync("/logged"), Task.Delay(50));
            Assert.Equal("/logged", File.ReadLines(file).First());
        }

        reload(LoggingTo(""));
        Assert.False(Log.IsEnabled);
    }

    [Theory]
    [InlineData("access.log", 0)]
    [InlineData("missing/access.log", 1)]
    public void Reload_is_rejected_only_if_the_log_file_cannot_be_opened(string file, int errors) => Assert.Equal(
        errors,
        ReloadCheck.FindErrors(
            LoggingTo(""), LoggingTo(Path.Combine(Files.Folder, file)), new(["ha.log.sessions.to"]),
                TestConfig.Machine, new(ulong.MaxValue, 0))
            .Count());

    private static HostSettings LoggingTo(string file) => TestConfig.ReadValid(TestConfig.Node + $"ha.log.sessions.to = \"{file}\"");
}
