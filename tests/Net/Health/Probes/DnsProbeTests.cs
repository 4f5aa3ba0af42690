using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Health.Probes;

public sealed class DnsProbeTests : IDisposable
{
    private static readonly DnsProbeSettings QueryA = new("www.example.org", DnsType.A, [DnsRcode.NoError], "192.0.2.1", false);

    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    // The port is also free for TCP.
    public DnsProbeTests() => _server.Bind(TestPorts.NextEndpoint());

    private int Port => ((IPEndPoint)_server.LocalEndPoint!).Port;

    [Fact]
    public void Query_encoding_follows_RFC_1035() => Assert.Equal(
        "CAFE01000001000000000000" + "03777777076578616D706C65036F7267" + "00" + "001C0001",
        Convert.ToHexString(DnsMessage.BuildQuery(0xcafe, "www.example.org", DnsType.AAAA)));

    // Each case has the data of one record, whose name points to the question, and the text that the check decodes from it.
    [Theory]
    [InlineData(DnsType.A, "c0000201", "192.0.2.1")]
    [InlineData(DnsType.AAAA, "20010db8000000000000000000000001", "2001:db8::1")]
    [InlineData(DnsType.CNAME, "0161c010", "a.example.org")]
    [InlineData(DnsType.MX, "000a026d78c010", "mx.example.org")]
    [InlineData(DnsType.SRV, "000000010050 0161c010", "a.example.org")]
    [InlineData(DnsType.TXT, "0261620163", "abc")]
    public void Record_data_is_decoded(DnsType type, string data, string text)
    {
        var query = DnsMessage.BuildQuery(7, "www.example.org", type);

        var answer = DnsMessage.Read(Reply(query, (ushort)type, data.Replace(" ", "")), query, type)!;

        Assert.Equal(text, Assert.Single(answer.Data));
    }

    [Theory]
    [InlineData(DnsType.A, "c00002")]
    [InlineData(DnsType.TXT, "05ab")]
    [InlineData(DnsType.CNAME, "c02d")]
    [InlineData(DnsType.CNAME, "ffff")]
    [InlineData(DnsType.CNAME, "3f61")]
    public void Malformed_record_data_fails_the_probe(DnsType type, string data)
    {
        var query = DnsMessage.BuildQuery(7, "www.example.org", type);

        Assert.Throws<ProbeFailure>(() => DnsMessage.Read(Reply(query, (ushort)type, data), query, type));
    }

    [Fact]
    public void Reply_to_another_query_is_ignored()
    {
        var query = DnsMessage.BuildQuery(7, "www.example.org", DnsType.A);
        var reply = Reply(query, 1, "c0000201");

        Assert.NotNull(DnsMessage.Read(reply, query, DnsType.A));
        foreach (var at in new[] { 0, 1, 13, query.Length - 1 })
        {
            byte[] other = [.. reply];
            other[at] ^= 1;
            Assert.Null(DnsMessage.Read(other, query, DnsType.A));
        }

        Assert.Null(DnsMessage.Read(query, query, DnsType.A));
    }

    [Fact]
    public void Parsing_a_corrupt_reply_throws_no_exception_other_than_ProbeFailure()
    {
        var query = DnsMessage.BuildQuery(7, "www.example.org", DnsType.MX);
        var reply = Reply(query, (ushort)DnsType.MX, "000a026d78c010");
        var random = new Random(3);
        for (var i = 0; i < 20_000; i++)
        {
            byte[] damaged = [.. reply[..random.Next(reply.Length + 1)]];
            if (damaged.Length > 12)
                damaged[random.Next(4, damaged.Length)] = (byte)random.Next(256);
            try
            {
                _ = DnsMessage.Read(damaged, query, DnsType.MX);
            }
            catch (ProbeFailure)
            {
                // An expected outcome.
            }
        }
    }

    [Theory]
    [InlineData(0x8180, "c0000201", ProbeCode.L7OK, "NOERROR, 1 A")]
    [InlineData(0x8180, "c0000202", ProbeCode.L7RSP, "no A 192.0.2.1 in the answer")]
    [InlineData(0x8183, "c0000201", ProbeCode.L7STS, "NXDOMAIN")]
    [InlineData(0x8182, "c0000201", ProbeCode.L7STS, "SERVFAIL")]
    public async Task UDP_reply_determines_the_result(int flags, string data, ProbeCode code, string detail)
    {
        var run = ScriptedServer.RunAsync(QueryA, Port);
        await ReplyAsync(query =>
        [
            // A spoofed reply with the wrong ID arrives first and is ignored.
            [(byte)~query[0], .. Reply(query, 1, "c0000201")[1..]],
            Reply(query, 1, data, (ushort)flags),
        ]);

        var result = await run;
        Assert.Equal((code, detail), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Flood_of_invalid_UDP_replies_fails_the_probe_with_L7RSP()
    {
        var run = ScriptedServer.RunAsync(QueryA, Port);
        await ReplyAsync(_ => Enumerable.Repeat(Encoding.ASCII.GetBytes("garbage\u00ff"), 100));

        Assert.Equal((ProbeCode.L7RSP, "too many DNS messages that do not match the query"), ((await run).Code, (await run).Detail));
    }

    [Fact]
    public async Task UDP_probe_reports_L7TOUT_without_a_reply_and_L4CON_for_a_closed_port()
    {
        Assert.Equal(ProbeCode.L7TOUT, (await ScriptedServer.RunAsync(QueryA, Port, timeoutMilliseconds: 500)).Code);
        var port = Port;
        _server.Dispose();

        Assert.Equal(ProbeCode.L4CON, (await ScriptedServer.RunAsync(QueryA, port)).Code);
    }

    [Fact]
    public async Task Truncated_reply_is_retried_over_TCP()
    {
        using var tcp = new TcpListener(IPAddress.Loopback, Port);
        tcp.Start();
        var run = ScriptedServer.RunAsync(QueryA, Port);
        await ReplyAsync(query => [Reply(query, 1, "c0000201", 0x8380)]);
        using var client = await tcp.AcceptSocketAsync();
        var asked = new byte[512];
        var length = await client.ReceiveAsync(asked);
        var reply = Reply(asked[2..length], 1, "c0000201");
        await client.SendAsync(new ArraySegment<byte>([0, (byte)reply.Length, .. reply]));

        Assert.Equal(ProbeCode.L7OK, (await run).Code);
    }

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData(0x8185, true, true)]
    [InlineData(0x8185, false, false)]
    [InlineData(0x8182, true, false)]
    public async Task Server_that_refuses_the_generic_query_is_a_last_resort(ushort flags, bool isGeneric, bool expected)
    {
        var probe = ScriptedServer.RunAsync(QueryA with { IsGeneric = isGeneric }, Port);
        await ReplyAsync(query => [Reply(query, 1, "c0000201", flags)]);

        var result = await probe;

        Assert.Equal((ProbeCode.L7STS, expected), (result.Code, result.IsLastResort));
    }

    private async Task ReplyAsync(Func<byte[], IEnumerable<byte[]>> replies)
    {
        var query = new byte[512];
        var asked = await _server.ReceiveFromAsync(query, new IPEndPoint(IPAddress.Any, 0));
        foreach (var reply in replies(query[..asked.ReceivedBytes]))
            await _server.SendToAsync(reply, asked.RemoteEndPoint);
    }

    /// <summary>Builds a reply: the query followed by one record, whose name is a pointer to the question.</summary>
    private static byte[] Reply(byte[] query, ushort type, string data, ushort flags = 0x8180)
    {
        var content = Convert.FromHexString(data);
        return
        [
            query[0], query[1], (byte)(flags >> 8), (byte)flags, 0, 1, 0, 1, 0, 0, 0, 0, .. query[12..],
            0xc0, 12, (byte)(type >> 8), (byte)type, 0, 1, 0, 0, 0, 60, 0, (byte)content.Length, .. content,
        ];
    }
}
