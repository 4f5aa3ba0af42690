using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Databases;
using HaActors.Net.Model.Checks;
using static HaActors.Net.Tests.Health.ScriptedServer;

namespace HaActors.Net.Tests.Health;

/// <summary>
/// Tests PostgreSQL and MySQL password logins in cases that real servers do not cover (see tests/Lab/Health/DatabaseTests).
/// </summary>
public sealed class DatabaseLoginTests
{
    internal const string Ready = "Z\0\0\0\u0005I";

    // RFC 7677 section 3.
    private const string Nonce = "rOprNGfwEbeRWgbNEkqO";
    private const string Challenge = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";

    [Fact]
    public void Scram_matches_the_RFC_example()
    {
        var scram = new ScramSha256("user", "pencil", Nonce);

        Assert.Equal($"n,,n=user,r={Nonce}", scram.ClientFirst);
        Assert.Equal(
            "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
            scram.BuildClientFinal(Challenge));
        Assert.True(scram.VerifyServerFinal("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
        Assert.False(scram.VerifyServerFinal("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
    }

    [Theory]
    [InlineData("")]
    [InlineData("r=other,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096")]
    [InlineData("r=rOprNGfwEbeRWgbNEkqO,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096")]
    [InlineData("r=rOprNGfwEbeRWgbNEkqOx,s=?,i=4096")]
    [InlineData("r=rOprNGfwEbeRWgbNEkqOx,s=,i=4096")]
    [InlineData("r=rOprNGfwEbeRWgbNEkqOx,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=0")]
    [InlineData("r=rOprNGfwEbeRWgbNEkqOx,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=2000000000")]
    public void Scram_rejects_malformed_or_too_expensive_challenges(string challenge) =>
        Assert.Equal(
            ProbeCode.L7RSP, Assert.Throws<ProbeFailure>(() => new ScramSha256("user", "pencil", Nonce).BuildClientFinal(challenge)).Code);

    [Theory]
    [InlineData("R\0\0\0\u0008\0\0\0\0" + Ready + Ready, ProbeCode.L7OK, "logged in")]
    [InlineData("R\0\0\0\u0008\0\0\0\0E\0\0\0\u0018SFATAL\0C53300\0Mfull\0\0", ProbeCode.L7STS, "full")]
    [InlineData("R\0\0\0\u0008\0\0\0\0" + Ready + "E\0\0\0\u0018SFATAL\0C08P01\0Mdead\0\0", ProbeCode.L7STS, "dead")]
    [InlineData("R\0\0\0\u000c\0\0\0\u0005saltR\0\0\0\u0008\0\0\0\0" + Ready + Ready, ProbeCode.L7OK, "logged in")]
    [InlineData("R\0\0\0\u000c\0\0\0\u0005saltE\0\0\0\u0016SFATAL\0C28P01\0Mno\0\0", ProbeCode.L7STS, "no")]
    [InlineData("R\0\0\0\u000c\0\0\0\u0005saltR\0\0\0\u0008\0\0\0\u0007", ProbeCode.L7RSP, "not a PostgreSQL login response")]
    [InlineData("R\0\0\0\u0008\0\0\0\u0003", ProbeCode.L7STS, "the server requests a cleartext password, which requires TLS")]
    [InlineData("R\0\0\0\u0008\0\0\0\u0009", ProbeCode.L7STS, "unsupported authentication method 9")]
    [InlineData("R\0\0\0\u0013\0\0\0\nSCRAM-X\0\0\0\0", ProbeCode.L7STS, "unsupported authentication method 10")]
    [InlineData("E\0\0\0\u0016SFATAL\0C28000\0Mno\0\0", ProbeCode.L7STS, "no")]
    public async Task Postgresql_login_reply_determines_the_result(string replies, ProbeCode code, string detail) =>
        await AssertResultAsync(new PostgresqlProbeSettings("u", null) { Password = "p" }, replies, code, detail);

    [Theory]
    [InlineData(Greeting + "\u0007\0\0\u0002\0\0\0\u0002\0\0\0", ProbeCode.L7OK, "8.0")]
    [InlineData(Greeting + "\u0006\0\0\u0002\u00ff\u0015\u0004bus", ProbeCode.L7STS, "bus")]
    [InlineData(Greeting + "\u0007\0\0\u0002\u00feother\0", ProbeCode.L7STS, "unsupported authentication plugin other")]
    [InlineData(Greeting + Switch + "\u0007\0\0\u0004\0\0\0\u0002\0\0\0", ProbeCode.L7OK, "8.0")]
    [InlineData(Greeting + Switch + "\u0006\0\0\u0004\u00ff\u0015\u0004bus", ProbeCode.L7STS, "bus")]
    [InlineData(Greeting + "\u0001\0\0\u0002\u0003", ProbeCode.L7RSP, "not a MySQL login response")]
    [InlineData(Greeting + Sha2 + "\u0002\0\0\u0004\u0001\u0003\u0007\0\0\u0005\0\0\0\u0002\0\0\0", ProbeCode.L7OK, "8.0")]
    [InlineData(Greeting + Sha2 + "\u0006\0\0\u0004\u00ff\u0015\u0004bus", ProbeCode.L7STS, "bus")]
    [InlineData("\u0005\0\0\0\n8.0\0", ProbeCode.L7RSP, "not a greeting from MySQL 5 or later")]
    public async Task Mysql_login_reply_determines_the_result(string replies, ProbeCode code, string detail) =>
        await AssertResultAsync(new MysqlProbeSettings("u") { Password = "p" }, replies, code, detail);

    // Protocol 10, version 8.0, thread 1, salt in two parts.
    internal const string Greeting = "\u0031\0\0\0\n8.0\0\u0001\0\0\0saltsalt\0\0\0\0\0\0\0\0\u0015\0\0\0\0\0\0\0\0\0\0saltsaltsalt\0";

    // Another salt for the same method.
    private const string Switch = "\u002c\0\0\u0002\u00femysql_native_password\0otherotherotherother\0";

    internal const string Sha2 = "\u002c\0\0\u0002\u00fecaching_sha2_password\0otherotherotherother\0";

    // github.com/go-sql-driver/mysql, auth_test.go.
    [Theory]
    [InlineData("secret", "f490e76f66d9d86665ce54d98c78d0acfe2fb0b08b423da807144873d30b312c")]
    [InlineData("secret2", "abc3934a012cf342e876071c8ee202de51785b430258a7a0138bc79c4d800bc6")]
    public void Mysql_sha2_password_scramble_matches_known_test_vectors(string password, string proof) => Assert.Equal(
        proof,
        Convert.ToHexStringLower(MysqlLogin.ScrambleSha2(
            Encoding.ASCII.GetBytes(password), [10, 47, 74, 111, 75, 73, 34, 48, 88, 76, 114, 74, 37, 13, 3, 80, 82, 2, 23, 21])));

    [Fact]
    public async Task Mysql_cleartext_password_is_sent_over_TLS()
    {
        using var certificate = new TestCertificate(TimeSpan.FromDays(90));
        var receivedPassword = "";
        using var server = new ScriptedServer(async stream =>
        {
            // As the greeting above, with CLIENT_SSL among the capabilities.
            await WritePacketAsync(stream, 0, "\n8.0\0\u0001\0\0\0saltsalt\0\0\u0008\0\0\0\0\0\u0015\0\0\0\0\0\0\0\0\0\0saltsaltsalt\0");
            Assert.Equal(32, (await ReadPacketAsync(stream)).Length);
            await using var tls = await certificate.ServeAsync(stream);
            await ReadPacketAsync(tls);
            await WritePacketAsync(tls, 3, "\u00fecaching_sha2_password\0otherotherotherother\0");
            await ReadPacketAsync(tls);
            await WritePacketAsync(tls, 5, "\u0001\u0004");
            receivedPassword = await ReadPacketAsync(tls);
            await WritePacketAsync(tls, 7, "\0\0\0\u0002\0\0\0");
            await ScriptedServer.UntilClosedAsync(tls);
        });

        var result = await server.ProbeAsync(new MysqlProbeSettings("u", new TlsSettings(null, false, null, default)) { Password = "p" });

        Assert.Equal((ProbeCode.L7OK, "8.0", "p\0"), (result.Code, result.Detail, receivedPassword));

        static async Task WritePacketAsync(Stream stream, byte number, string content) =>
            await stream.WriteAsync(Encoding.Latin1.GetBytes($"{(char)content.Length}\0\0{(char)number}{content}"));

        static async Task<string> ReadPacketAsync(Stream stream)
        {
            var head = new byte[4];
            await stream.ReadExactlyAsync(head);
            var content = new byte[head[0]];
            await stream.ReadExactlyAsync(content);
            return Encoding.Latin1.GetString(content);
        }
    }

    [Fact]
    public async Task Mysql_without_TLS_fails_a_check_that_requires_TLS() =>
        await AssertResultAsync(
            new MysqlProbeSettings("u", new TlsSettings(null, false, null, default)),
            Greeting,
            ProbeCode.L7STS,
            "the server offers no TLS");

    private static async Task AssertResultAsync(ProbeSettings settings, string replies, ProbeCode code, string detail)
    {
        using var server = Replying(Encoding.Latin1.GetBytes(replies));

        var result = await server.ProbeAsync(settings);

        Assert.Equal((code, detail), (result.Code, result.Detail));
    }
}
