using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using static HaActors.Net.Tests.Health.ScriptedServer;

namespace HaActors.Net.Tests.Health;

public sealed class ServiceProbeTests
{
    [Theory]
    [InlineData("+OK\r\n+PONG\r\n+OK\r\n", ProbeCode.L7OK, "PONG")]
    [InlineData("-WRONGPASS no\r\n", ProbeCode.L7STS, "WRONGPASS no")]
    [InlineData("+OK\r\n-LOADING dataset\r\n", ProbeCode.L7STS, "LOADING dataset")]
    [InlineData("HTTP/1.1 400\r\n", ProbeCode.L7RSP, "unexpected Redis reply: HTTP/1.1 400")]
    public async Task Redis_reply_determines_the_result(string replies, ProbeCode code, string detail) =>
        await AssertResultAsync(new RedisProbeSettings(null, "p", null), replies, code, detail);

    // Redis quotes what it does not understand, such as AUTH where that command was renamed.
    [Theory]
    [InlineData(
        "-ERR unknown command 'AUTH', with args beginning with: 'hunter22'",
        "ERR unknown command 'AUTH', with args beginning with: '***'")]
    [InlineData("-ERR what is hunter22 to mean", "ERR what is *** to mean")]
    public async Task Password_echoed_by_the_server_is_masked(string answer, string detail) =>
        await AssertResultAsync(new RedisProbeSettings(null, "hunter22", null), $"{answer}\r\n", ProbeCode.L7STS, detail);

    [Fact]
    public async Task Login_echoed_by_a_mail_server_is_masked()
    {
        var login = new Login("u", "hunter22");
        using var server = Dialogue("220 hi\r\n", ("EHLO", "250 hi\r\n"), ("AUTH", $"502 what is {login.Plain}\r\n"));
        var result = await server.ProbeAsync(new MailProbeSettings(MailProtocol.Smtp, "me", TlsUse.None, null, login));
        Assert.Equal((ProbeCode.L7STS, "502 what is ***"), (result.Code, result.Detail));
    }

    [Theory]
    [InlineData("R\0\0\0\u0008\0\0\0\u0005", ProbeCode.L7OK, "authentication offered")]
    [InlineData("E\0\0\0\u0016SFATAL\0C28000\0Mno\0\0", ProbeCode.L7OK, "no")]
    [InlineData("E\0\0\0\u0016SFATAL\0C3D000\0Mno\0\0", ProbeCode.L7OK, "no")]
    [InlineData("E\0\0\0\u0018SFATAL\0C57P03\0Mlate\0\0", ProbeCode.L7STS, "late")]
    [InlineData("E\0\0\0\u0018SFATAL\0C53300\0Mfull\0\0", ProbeCode.L7STS, "full")]
    [InlineData("E\0\0\0\u0018SPANIC\0C58030\0Mdisk\0\0", ProbeCode.L7STS, "disk")]
    [InlineData("E\0\0\0\u0004", ProbeCode.L7RSP, "not a PostgreSQL response: E????")]
    [InlineData("HTTP/1.1 400\r\n", ProbeCode.L7RSP, "not a PostgreSQL response: HTTP/")]
    public async Task Postgresql_reply_determines_the_result(string replies, ProbeCode code, string detail) =>
        await AssertResultAsync(new PostgresqlProbeSettings("u", null), replies, code, detail);

    [Theory]
    [InlineData("N", ProbeCode.L7STS, "the server offers no TLS")]
    [InlineData("X", ProbeCode.L7RSP, "not a PostgreSQL response to SSLRequest")]
    [InlineData("SR", ProbeCode.L7RSP, "unexpected data before the TLS handshake")]
    public async Task Bad_Postgresql_reply_to_SSLRequest_fails_the_probe(string answer, ProbeCode code, string detail) =>
        await AssertResultAsync(new PostgresqlProbeSettings("u", new TlsSettings(null, false, null, default)), answer, code, detail);

    [Theory]
    [InlineData("\u0005\0\0\0\n8.0\0\u0001\0\0\u0002\0", ProbeCode.L7OK, "8.0")]
    [InlineData("\u0005\0\0\0\n8.0\0\u0003\0\0\u0002\u00ff\u0015\u0004", ProbeCode.L7OK, "8.0")]
    [InlineData("\u0006\0\0\0\u00ff\u0010\u0004bus", ProbeCode.L7STS, "bus")]
    [InlineData("\u0005\0\0\0\t8.0\0", ProbeCode.L7RSP, "not a MySQL greeting")]
    [InlineData("HTTP/1.1 400\r\n", ProbeCode.L7RSP, "not a MySQL packet: HTTP")]
    public async Task Mysql_reply_determines_the_result(string replies, ProbeCode code, string detail) =>
        await AssertResultAsync(new MysqlProbeSettings("u"), replies, code, detail);

    [Fact]
    public async Task Scripted_check_runs_its_send_and_expect_steps_in_order()
    {
        using var server = Dialogue("* hello\r\nready> ", ("one", "got: 1\r\n"), ("two", "got: 2\r\n"));
        ImmutableArray<ScriptStep> steps =
        [
            Expect("ready> "), Send("one\r\n"), ExpectLine("^got: [0-9]$"), Send("two\r\n"), Expect("2\r\n"),
        ];

        var result = await server.ProbeAsync(new ScriptProbeSettings(steps, null));

        Assert.Equal((ProbeCode.L7OK, "5 steps"), (result.Code, result.Detail));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Timeout_of_an_expect_step_names_the_reply_that_has_arrived()
    {
        using var server = SendingAndStayingOpen("220 mail\r\n452 4.3.1 Insufficient system storage\r\n");

        var result = await server.ProbeAsync(new ScriptProbeSettings([ExpectLine("^250")], null), timeoutMilliseconds: 3000);

        Assert.Equal(ProbeCode.L7TOUT, result.Code);
        Assert.Equal("step 1, ^250: received only \"452 4.3.1 Insufficient system storage\"", result.Detail);
    }

    [Fact]
    public async Task Expect_step_does_not_match_input_that_an_earlier_step_consumed()
    {
        await AssertResultAsync(
            new ScriptProbeSettings([Expect("a"), Expect("a")], null), "ba", ProbeCode.L7RSP, "step 2, a: closed without a response");
    }

    [Theory]
    [InlineData("imok", ProbeCode.L7OK, "1 steps")]
    [InlineData("busy", ProbeCode.L7RSP, "step 1, ^imok$: closed without a response")]
    public async Task Last_line_needs_no_line_feed_if_the_server_closes(string reply, ProbeCode code, string detail) =>
        await AssertResultAsync(new ScriptProbeSettings([ExpectLine("^imok$")], null), reply, code, detail);

    [Fact]
    public async Task Expected_bytes_are_found_across_reads()
    {
        using var server = new ScriptedServer(async stream =>
        {
            foreach (var each in "xxaabb"u8.ToArray())
            {
                await stream.WriteAsync(new[] { each });
                await Task.Delay(20);
            }
        });

        Assert.Equal(ProbeCode.L7OK, (await server.ProbeAsync(new ScriptProbeSettings([Expect("aabb")], null))).Code);
    }

    private static async Task AssertResultAsync(ProbeSettings settings, string replies, ProbeCode code, string detail)
    {
        using var server = Replying(Encoding.Latin1.GetBytes(replies));

        var result = await server.ProbeAsync(settings);

        Assert.Equal((code, detail), (result.Code, result.Detail));
    }

    private static SendStep Send(string text) => new([.. Encoding.ASCII.GetBytes(text)]);

    private static ExpectStep Expect(string text) => new([.. Encoding.ASCII.GetBytes(text)], text);

    private static ExpectLineStep ExpectLine(string pattern) => new(new Regex(pattern, RegexOptions.NonBacktracking));
}
