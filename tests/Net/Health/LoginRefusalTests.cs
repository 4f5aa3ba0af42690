using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health;

public sealed class LoginRefusalTests
{
    [Theory]
    [InlineData(MailProtocol.Imap, "* OK\r\nha NO [PRIVACYREQUIRED] use TLS\r\n", RefusalKind.Account)]
    [InlineData(MailProtocol.Imap, "* OK\r\nha NO [UNAVAILABLE] later\r\n", null)]
    [InlineData(MailProtocol.Imap, "* BYE\r\n", null)]
    [InlineData(MailProtocol.Pop3, "+OK\r\n+OK\r\n-ERR [AUTH] wrong\r\n", RefusalKind.Account)]
    [InlineData(MailProtocol.Smtp, "220 a\r\n250 a\r\n535 wrong\r\n", RefusalKind.Account)]
    [InlineData(MailProtocol.Smtp, "220 a\r\n250 a\r\n454 later\r\n", null)]
    public Task Rejected_mail_account_differs_from_a_fault_of_the_server(MailProtocol protocol, string replies, RefusalKind? expected) =>
        AssertRefusalAsync(Mail(protocol), replies, expected);

    [Theory]
    [InlineData("-WRONGPASS no\r\n", RefusalKind.Account)]
    [InlineData("-ERR max number of clients reached\r\n", RefusalKind.Full)]
    [InlineData("-LOADING wait\r\n", null)]
    public Task Redis_errors_are_classified(string reply, RefusalKind? expected) =>
        AssertRefusalAsync(new RedisProbeSettings(null, "secret", null), reply, expected);

    [Fact]
    public async Task Rejection_that_is_delayed_beyond_the_timeout_is_recognized()
    {
        var release = new TaskCompletionSource();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var server = new ScriptedServer(async stream =>
        {
            await release.Task;
            await stream.WriteAsync("* OK\r\nha NO not secret\r\n"u8.ToArray());
            await ScriptedServer.UntilClosedAsync(stream);
        });
        var limit = TimeSpan.FromMilliseconds(200);
        var check = new CheckSettings(Mail(MailProtocol.Imap), limit, limit, limit, limit, 1, 1) { AwaitsLateResponses = true };
        var probe = new ProbeFactory().Create("app", check, new ServerSettings("s1", "127.0.0.1", server.Port, 100, false));

        ProbeResult result;
        do
        {
            stop.Token.ThrowIfCancellationRequested();
            result = await probe.RunAsync(stop.Token);
            Interlocked.Exchange(ref release, new TaskCompletionSource()).SetResult();
        }
        while (result.Refusal is null);

        Assert.Equal(new LoginRefusal(RefusalKind.Account, "NO not ***", HidesRole: false), result.Refusal);
        await stop.CancelAsync();
    }

    private static MailProbeSettings Mail(MailProtocol protocol) => new(protocol, "lb", TlsUse.None, null, new Login("monitor", "secret"));

    private static async Task AssertRefusalAsync(ProbeSettings settings, string replies, RefusalKind? expected)
    {
        using var server = ScriptedServer.SendingAndStayingOpen(replies);

        var result = await server.ProbeAsync(settings);

        Assert.Equal((ProbeCode.L7STS, expected), (result.Code, result.Refusal?.Kind));
    }
}
