using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Net.Tests.Health.Http;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Tests.Health;

/// <summary>Whatever a server sends, a probe returns a result, within its timeout and after reading at most 64 kB.</summary>
[Trait("Tier", "Full")]
public sealed class HostileServerTests
{
    private static readonly HttpProbeSettings Get = new("GET", "/", null, [new(200, 399)]);

    private static readonly TlsSettings AnyTls = new(null, false, null, default);

    public static TheoryData<string> Kinds => [.. AllKinds];

    private static IEnumerable<string> AllKinds => Probes.Keys.Append("agent");

    public static TheoryData<string> TlsKinds => [.. TlsProbes.Keys];

    /// <summary>Every probe that begins with TLS.</summary>
    private static readonly Dictionary<string, ProbeSettings> TlsProbes = new()
    {
        ["tls"] = new TlsProbeSettings(AnyTls),
        ["https"] = Get with { Tls = AnyTls },
        ["grpc"] = new GrpcProbeSettings("", AnyTls),
        ["smtp"] = Mail(MailProtocol.Smtp) with { Use = TlsUse.Implicit, Tls = AnyTls },
        ["lmtp"] = Mail(MailProtocol.Lmtp) with { Use = TlsUse.Implicit, Tls = AnyTls },
        ["pop3"] = Mail(MailProtocol.Pop3) with { Use = TlsUse.Implicit, Tls = AnyTls },
        ["imap"] = Mail(MailProtocol.Imap) with { Use = TlsUse.Implicit, Tls = AnyTls },
        ["redis"] = new RedisProbeSettings(null, null, AnyTls),
        ["ldap"] = new LdapProbeSettings("", "", TlsUse.Implicit, AnyTls),
        ["script"] = new ScriptProbeSettings([new ExpectStep([.. "never"u8], "never")], AnyTls),
    };

    private static readonly Dictionary<string, ProbeSettings> Probes = new()
    {
        ["http"] = Get,
        ["http body"] = Get with { ExpectedText = "never" },
        ["http chunks"] = Get with { ExpectedPattern = new Regex("never", RegexOptions.NonBacktracking) },
        ["grpc"] = new GrpcProbeSettings("", null),
        ["smtp"] = Mail(MailProtocol.Smtp),
        ["lmtp"] = Mail(MailProtocol.Lmtp),
        ["pop3"] = Mail(MailProtocol.Pop3),
        ["imap"] = Mail(MailProtocol.Imap),
        ["redis"] = new RedisProbeSettings(null, "p", null),
        ["postgresql"] = new PostgresqlProbeSettings("u", null),
        ["postgresql login"] = new PostgresqlProbeSettings("u", null) { Password = "p" },
        ["mysql"] = new MysqlProbeSettings("u"),
        ["mysql login"] = new MysqlProbeSettings("u") { Password = "p" },
        ["ldap"] = new LdapProbeSettings("", "", TlsUse.None, null),
        ["dns over tcp"] = new DnsProbeSettings("a.example", DnsType.A, [DnsRcode.NoError], "", true),
        ["script string"] = new ScriptProbeSettings([new ExpectStep([.. "never"u8], "never")], null),
        ["script rstring"] = new ScriptProbeSettings([new ExpectLineStep(new Regex("never", RegexOptions.NonBacktracking))], null),
    };

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Endless_response_line_fails_the_check_after_64_kB(string kind)
    {
        long sent = 0;
        using var server = new ScriptedServer(async stream =>
        {
            // Send the prefix that the protocol expects, then an endless stream. The send buffer is small because its bytes have not been
            // read yet.
            ((NetworkStream)stream).Socket.SendBufferSize = 16 * 1024;
            await stream.WriteAsync(Start(kind));
            var filler = Filler(kind);
            while (true)
            {
                await stream.WriteAsync(filler);
                sent += filler.Length;
            }
        });

        var result = await ProbeAsync(server, kind);

        Assert.Equal(ProbeCode.L7RSP, result.Code);
        // Allows for the 64 kB that were read, the probe's 64 kB receive buffer (which the kernel doubles), and the sender's own buffer.
        Assert.InRange(sent, 0, 512 * 1024);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Server_that_closes_without_a_response_fails_the_check_with_L7RSP(string kind)
    {
        using var server = ScriptedServer.Sending("");

        Assert.Equal(ProbeCode.L7RSP, (await ProbeAsync(server, kind)).Code);
    }

    [Fact]
    public async Task Silent_server_fails_the_check_with_L7TOUT()
    {
        using var server = ScriptedServer.SendingAndStayingOpen("");
        await EachAsync(AllKinds, async kind =>
            Assert.Equal(ProbeCode.L7TOUT, (await ProbeAsync(server, kind, timeoutMilliseconds: 1000)).Code));
    }

    [Fact]
    public async Task Response_that_arrives_too_slowly_fails_the_check_with_L7TOUT()
    {
        await EachAsync(AllKinds, async kind =>
        {
            using var server = new ScriptedServer(async stream =>
            {
                await stream.WriteAsync(Start(kind));
                while (true)
                {
                    await Task.Delay(50);
                    await stream.WriteAsync("x"u8.ToArray());
                }
            });

            var result = await ProbeAsync(server, kind, timeoutMilliseconds: 1000);

            Assert.Equal(ProbeCode.L7TOUT, result.Code);
            Assert.InRange(result.Duration, TimeSpan.FromSeconds(0.9), TimeSpan.FromSeconds(20));
        });
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Response_of_random_bytes_produces_a_printable_check_result(string kind)
    {
        var random = new Random(6);
        for (var i = 0; i < 20; i++)
        {
            var bytes = new byte[random.Next(400)];
            random.NextBytes(bytes);
            using var server = ScriptedServer.Sending(Encoding.Latin1.GetString([.. Start(kind), .. bytes, .. "\r\n"u8]));

            var result = await ProbeAsync(server, kind);

            // The caller, not the probe, evaluates an agent's reply.
            Assert.Equal(kind == "agent" && result.Ok, result.Ok);
            Assert.All(result.Detail, character => Assert.InRange(character, ' ', '~'));
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Response_with_invalid_UTF8_produces_a_printable_check_result(string kind)
    {
        using var server =
            ScriptedServer.Replying([.. Start(kind), 0xff, 0xfe, 0xc3, 0x28, 0xed, 0xa0, 0x80, 0x1b, (byte)'[', 0x0d, 0x0a, 0x0d, 0x0a]);

        var result = await ProbeAsync(server, kind);

        Assert.NotEqual(ProbeCode.Unknown, result.Code);
        Assert.All(result.Detail, character => Assert.InRange(character, ' ', '~'));
    }

    [Theory]
    [MemberData(nameof(TlsKinds))]
    public async Task Garbage_instead_of_a_TLS_handshake_fails_the_check_with_L6RSP(string kind)
    {
        foreach (var garbage in new[]
        {
            "", "220 hello\r\n", "\u0016\u0003\u0003\u00ff\u00ffgarbage", "\u0015\u0003\u0003\0\u0002\u0002\u0028",
        })
        {
            using var server = ScriptedServer.Sending(garbage);

            Assert.Equal(ProbeCode.L6RSP, (await server.ProbeAsync(TlsProbes[kind])).Code);
        }
    }

    [Theory]
    [MemberData(nameof(TlsKinds))]
    public async Task Endless_TLS_handshake_fails_the_check_with_L6RSP(string kind)
    {
        // Handshake records of 16 kB, of which the first announces a certificate message that never ends.
        byte[] record = [0x16, 0x03, 0x03, 0x40, 0x00, 0x0b, 0xff, 0xff, 0xff, .. new byte[0x4000 - 4]];
        using var server = new ScriptedServer(async stream =>
        {
            while (true)
                await stream.WriteAsync(record);
        });

        Assert.Equal(ProbeCode.L6RSP, (await server.ProbeAsync(TlsProbes[kind])).Code);
    }

    [Theory]
    [MemberData(nameof(TlsKinds))]
    public async Task Endless_response_line_over_TLS_fails_the_check_after_64_kB(string kind)
    {
        using var certificate = new TestCertificate(TimeSpan.FromDays(90));
        using var server = new ScriptedServer(async stream =>
        {
            await using var tls = await certificate.ServeAsync(stream);
            await tls.WriteAsync(Start(kind == "https" ? "http" : kind));
            while (true)
                await tls.WriteAsync(Filler(kind));
        });

        var result = await server.ProbeAsync(TlsProbes[kind]);

        // A plain TLS check needs only the handshake.
        Assert.Equal(kind == "tls" ? ProbeCode.L6OK : ProbeCode.L7RSP, result.Code);
        if (kind != "tls")
            Assert.EndsWith("the response exceeds 64 kB", result.Detail);
    }

    [Fact]
    public async Task Unanswered_TLS_handshake_fails_the_check_with_L6TOUT()
    {
        using var server = ScriptedServer.SendingAndStayingOpen("");
        await EachAsync(TlsProbes.Keys, async kind =>
            Assert.Equal(ProbeCode.L6TOUT, (await server.ProbeAsync(TlsProbes[kind], timeoutMilliseconds: 1000)).Code));
    }

    /// <summary>Runs all kinds concurrently, because each of these tests waits for a timeout.</summary>
    private static async Task EachAsync(IEnumerable<string> kinds, Func<string, Task> test)
    {
        string[] failures = [.. (await Task.WhenAll(kinds.Select(FailureAsync))).Where(failure => failure.Length > 0)];
        Assert.True(failures.Length == 0, string.Join('\n', failures));

        async Task<string> FailureAsync(string kind)
        {
            try
            {
                await test(kind);
                return "";
            }
            catch (Xunit.Sdk.XunitException failure)
            {
                return $"{kind}: {failure.Message}";
            }
        }
    }

    private static Task<ProbeResult> ProbeAsync(ScriptedServer server, string kind, int timeoutMilliseconds = 30_000) =>
        kind == "agent" ? server.QueryAgentAsync(timeoutMilliseconds) : server.ProbeAsync(Probes[kind], timeoutMilliseconds);

    private static MailProbeSettings Mail(MailProtocol protocol) => new(protocol, "lb", TlsUse.None, null, null);

    /// <summary>The header of a 16 kB frame.</summary>
    private static byte[] LongFrame => GrpcProbeTests.Frame(FrameType.Data, FrameFlags.None, 1, new byte[16 * 1024])[..FrameHeader.Size];

    /// <summary>16 kB that continue the message begun by <see cref="Start"/>.</summary>
    private static byte[] Filler(string kind)
    {
        var bytes = Encoding.ASCII.GetBytes(new string('x', 16 * 1024));
        return kind == "grpc" ? [.. bytes, .. LongFrame] : bytes;
    }

    /// <summary>A prefix that makes a probe of the given kind wait for more data.</summary>
    private static byte[] Start(string kind) => kind switch
    {
        "http" => "HTTP/1.1 200 OK\r\nX: "u8.ToArray(),
        "http body" => "HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(),
        "http chunks" => "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffff\r\n"u8.ToArray(),
        "ldap" => [0x30, 0x82, 0xff, 0xff],
        "dns over tcp" => [0xff, 0xff],
        "grpc" => [.. GrpcProbeTests.Frame(FrameType.Settings, FrameFlags.None, 0), .. LongFrame],
        "smtp" or "lmtp" => "220-"u8.ToArray(),
        "pop3" => "+"u8.ToArray(),
        "imap" => "* "u8.ToArray(),
        "redis" => "+"u8.ToArray(),
        "postgresql" => [(byte)'R', 0, 0, 0x10, 0],
        "postgresql login" => [.. "R\0\0\0\u000c\0\0\0\u0005salt"u8, (byte)'R', 0, 0, 0x10, 0],
        "mysql" => [0xff, 0xff, 0, 0, 10],
        "mysql login" => [.. Encoding.Latin1.GetBytes(DatabaseLoginTests.Greeting), 0xff, 0xff, 0, 2],
        _ => [],
    };
}
