using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Preface;

/// <summary>Connection rules that test the first data of a client in mode tcp.</summary>
public sealed class ContentRuleTests : IDisposable
{
    private static readonly HttpRule[] Routes =
    [
        new(new HttpCondition.Payload(1, ["5348"]), new UseBackendAction("ssh")),
        new(
            new HttpCondition.FirstRequest(new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Begin, ["/files"], false)),
            new UseBackendAction("files")),
        new(new HttpCondition.FirstRequest(null), new UseBackendAction("web")),
    ];

    private readonly TestCa _ca = new();
    private readonly ProxyFixture _plane = new(loops: 1);
    private readonly Dictionary<string, Socket> _listeners = [];

    public static TheoryData<bool> WithAndWithoutTls => [false, true];

    [Theory]
    [InlineData(false, "SS|H-2.0\r\n", "ssh")]
    [InlineData(true, "\0S|H", "ssh")]
    [InlineData(false, "GET /fi|les HTTP/1.0\r\n|\r\n", "files")]
    [InlineData(true, "GET /fi|les HTTP/1.0\r\n|\r\n", "files")]
    [InlineData(true, "PRI * HTTP/2.0\r\n\r\n", "web")]
    [InlineData(false, "\0\0", "app")]
    public void Rules_wait_for_split_data_and_the_server_receives_all_of_it(bool isTls, string chunks, string backend)
    {
        using var client = Connect(isTls, Routes);
        foreach (var chunk in chunks.Split('|'))
        {
            Assert.DoesNotContain(_listeners.Values, listener => listener.Poll(TimeSpan.FromMilliseconds(10), SelectMode.SelectRead));
            client.Write(Encoding.ASCII.GetBytes(chunk));
        }

        using var server = Accept(_listeners[backend]);
        client.Write("more"u8);

        server.Expect(chunks.Replace("|", "") + "more");
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutTls))]
    public void Timeout_applies_the_rules_to_the_data_so_far(bool isTls)
    {
        var clock = new LoopClock(_plane);
        using var client = Connect(isTls, Routes, TimeSpan.FromSeconds(2));
        client.Write("SSH"u8);
        clock.Advance(3000);
        using var server = Accept(_listeners["ssh"]);

        server.Expect("SSH");
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutTls))]
    public void Full_buffer_ends_the_inspection(bool isTls)
    {
        var text = new string('a', NodeSettings.MinBufferSize + 100);
        using var client = Connect(isTls, Routes);
        client.Write(Encoding.ASCII.GetBytes(text));
        using var server = Accept(_listeners["app"]);

        server.Expect(text);
    }

    [Fact]
    public async Task Close_notify_ends_the_inspection_and_reaches_the_server()
    {
        using var client = (SslStream)Connect(isTls: true, Routes);
        client.SendText("GET");
        await client.ShutdownAsync();
        using var server = Accept(_listeners["app"]);

        server.Expect("GET");
        Assert.Equal(0, server.Receive(new byte[1]));
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutTls))]
    public void Request_that_conditions_cannot_read_is_rejected(bool isTls)
    {
        using var client = Connect(isTls, Routes);
        client.Write("GET /files HTTP/1.0\n\n"u8);

        WaitUntil(() => _plane.OutcomeCount(SessionOutcome.BadRequest) == 1, "the client is rejected");
    }

    [Fact]
    public void Accept_before_the_handshake_skips_a_deferred_reject()
    {
        using var client = Connect(isTls: true, [new(null, new AllowAction()), Routes[0] with { Action = new RejectAction() }]);
        client.Write("SSH"u8);
        using var server = Accept(_listeners["app"]);

        server.Expect("SSH");
    }

    public void Dispose()
    {
        _plane.Dispose();
        _ca.Dispose();
    }

    private Stream Connect(bool isTls, HttpRule[] rules, TimeSpan? timeout = null)
    {
        foreach (var name in new[] { "app", "ssh", "files", "web" })
            _plane.Plane.ReplacePool(Pool(0, _listeners[name] = _plane.Listen()) with { Name = name });
        _plane.Plane.OpenFrontend(_plane.Frontend with
        {
            Tls = isTls ? TlsTestSite.Settings(_ca.ForBind("localhost")) : null,
            InspectTimeout = timeout ?? 2 * TestTimeout,
            ConnectionRules = [.. rules],
        });
        return isTls ? _plane.ConnectTls(_ca) : new NetworkStream(_plane.Connect(), ownsSocket: true);
    }
}
