using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using static HaActors.Net.Tests.Health.DatabaseLoginTests;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>What a server receives last from a check. Servers log or count anything but the regular end of their protocol.</summary>
public sealed class SessionEndTests
{
    private const string LoggedIn = "R\0\0\0\u0008\0\0\0\0" + Ready;

    [Theory]
    [InlineData("+PONG\r\n", ProbeCode.L7OK)]
    [InlineData("+PONG\r\n-ERR unknown command\r\n", ProbeCode.L7OK)]
    [InlineData("-LOADING\r\n", ProbeCode.L7STS)]
    public async Task Redis_check_sends_QUIT_and_ignores_the_reply(string replies, ProbeCode code) =>
        Assert.EndsWith("QUIT\r\n", await RecordAsync(new RedisProbeSettings(null, null, null), replies, code));

    [Fact]
    public async Task Mail_check_quits_after_a_negative_reply() => Assert.EndsWith(
        "QUIT\r\n",
        await RecordAsync(new MailProbeSettings(MailProtocol.Smtp, "me", TlsUse.None, null, null), "220\r\n451 no\r\n", ProbeCode.L7STS));

    [Theory]
    [InlineData("R\0\0\0\u000c\0\0\0\u0005salt", "database\0postgres\0\0")]
    [InlineData(LoggedIn, "X\0\0\0\u0004")]
    public async Task Postgresql_check_sends_Terminate_only_after_a_login(string replies, string end) =>
        Assert.EndsWith(end, await RecordAsync(new PostgresqlProbeSettings("u", null), replies, ProbeCode.L7OK), StringComparison.Ordinal);

    [Fact]
    public async Task Postgresql_account_that_is_confined_to_its_own_database_passes()
    {
        using var server = new ScriptedServer(async stream =>
        {
            var startup = new byte[100];
            var length = await stream.ReadAsync(startup);
            var isOwn = Encoding.Latin1.GetString(startup, 0, length).Contains("database\0u\0", StringComparison.Ordinal);
            await stream.WriteAsync(Encoding.Latin1.GetBytes(isOwn ? LoggedIn + Ready : "E\0\0\0\u0016SFATAL\0C28000\0Mno\0\0"));
            await ScriptedServer.UntilClosedAsync(stream);
        });
        var login = new PostgresqlProbeSettings("u", null) { Password = "p" };

        Assert.Equal(ProbeCode.L7OK, (await server.ProbeAsync(login)).Code);
        Assert.Equal(ProbeCode.L7STS, (await server.ProbeAsync(login with { Database = "postgres" })).Code);
    }

    [Theory]
    [InlineData("3D000", "3D000", ProbeCode.L7OK)]
    [InlineData("42501", "3D000", ProbeCode.L7OK)]
    [InlineData("28000", "3D000", ProbeCode.L7OK)]
    [InlineData("28P01", "28P01", ProbeCode.L7STS)]
    [InlineData("53300", "3D000", ProbeCode.L7STS)]
    public async Task Postgresql_account_without_a_database_passes_unless_one_is_configured(string usual, string own, ProbeCode code)
    {
        using var server = new ScriptedServer(async stream =>
        {
            var startup = new byte[100];
            var length = await stream.ReadAsync(startup);
            var isOwn = Encoding.Latin1.GetString(startup, 0, length).Contains("database\0u\0", StringComparison.Ordinal);
            var error = $"E\0\0\0\u0016SFATAL\0C{(isOwn ? own : usual)}\0Mno\0\0";
            await stream.WriteAsync(Encoding.Latin1.GetBytes($"R\0\0\0\u0008\0\0\0\0{error}"));
            await ScriptedServer.UntilClosedAsync(stream);
        });
        var login = new PostgresqlProbeSettings("u", null) { Password = "p" };

        Assert.Equal(code, (await server.ProbeAsync(login)).Code);
        Assert.Equal(ProbeCode.L7STS, (await server.ProbeAsync(login with { Database = "postgres" })).Code);
    }

    [Theory]
    [InlineData("\u00ff\u0015\u0004denied", ProbeCode.L7OK)]
    [InlineData("\u00ff\u0010\u0004too many connections", ProbeCode.L7STS)]
    public async Task Mysql_check_without_a_password_follows_a_switch_to_the_verdict(string verdict, ProbeCode code) => Assert.EndsWith(
        $"mysql_native_password\0{Packet(3, "\0")}",
        await RecordAsync(new MysqlProbeSettings("u"), Greeting + Sha2 + Packet(4, verdict), code),
        StringComparison.Ordinal);

    [Fact]
    public async Task Mysql_check_without_TLS_encrypts_the_password_with_the_key_of_the_server()
    {
        using var key = RSA.Create(2048);
        var replies = Packet(4, "\u0001\u0004") + Packet(6, $"\u0001{key.ExportSubjectPublicKeyInfoPem()}") + Packet(8, "\0");
        var quit = Packet(0, "\u0001");

        var received = await RecordAsync(new MysqlProbeSettings("u") { Password = "p" }, Greeting + Sha2 + replies, ProbeCode.L7OK);

        Assert.EndsWith(quit, received, StringComparison.Ordinal);
        var encrypted = Encoding.Latin1.GetBytes(received[^(256 + quit.Length)..^quit.Length]);
        Assert.Equal([(byte)('p' ^ 'o'), (byte)'t'], key.Decrypt(encrypted, RSAEncryptionPadding.OaepSHA1));
    }

    [Fact]
    public async Task Unread_data_does_not_cause_a_reset() => Assert.Empty(
        await RecordAsync(new ScriptProbeSettings([new ExpectStep([(byte)'x'], "x")], null), new string('x', 20_000), ProbeCode.L7OK));

    private static string Packet(int sequence, string content) =>
        $"{(char)(content.Length & 0xff)}{(char)(content.Length >> 8)}\0{(char)sequence}{content}";

    /// <summary>Returns all that the server receives. Throws if the connection is reset.</summary>
    private static async Task<string> RecordAsync(ProbeSettings settings, string replies, ProbeCode code)
    {
        var received = new TaskCompletionSource<Task<string>>();
        using var server = new ScriptedServer(async stream =>
        {
            await stream.WriteAsync(Encoding.Latin1.GetBytes(replies));
            using var reader = new StreamReader(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
            received.SetResult(reader.ReadToEndAsync());
            await received.Task.Unwrap();
        });

        Assert.Equal(code, (await server.ProbeAsync(settings)).Code);
        return await received.Task.Unwrap().WaitAsync(TimeSpan.FromMinutes(1));
    }
}
