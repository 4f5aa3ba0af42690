using HaActors.Net.Model;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>Tests limits on HTTP/2 clients. A limit rejects single requests, and the connection keeps serving the others.</summary>
public sealed class StreamLimitTests
{
    private static readonly HttpCondition Login = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Exact, ["/login"], false);

    public static TheoryData<LimitAction, string, string> Actions => new()
    {
        { new LimitAction.Deny(429), "HEADERS 1 :status=429", " retry-after=60" },
        { new LimitAction.Tarpit(TimeSpan.FromMilliseconds(200)), "HEADERS 1 :status=429", "" },
        { new LimitAction.Reject(), "RST_STREAM 1", "" },
    };

    [Theory]
    [MemberData(nameof(Actions))]
    public void Http2_request_over_a_rate_limit_is_refused_and_the_connection_serves_the_next_request(
        LimitAction then, string frame, string field)
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with
        {
            Limits =
            [
                new LimitSettings(
                    "l", new LimitKey(StickKey.Source), LimitCount.Requests, 0, TimeSpan.FromMinutes(1), then) { When = Login },
            ],
        });
        var client = new Http2TestPeer(plane.Connect());

        client.SendRequest(1, isEnd: true, ":method=GET", ":scheme=http", ":authority=a", ":path=/login");

        var response = client.Next();
        Assert.StartsWith(frame, response);
        Assert.Contains(field, response);
        client.SendRequest(3, isEnd: true, ":method=GET", ":scheme=http", ":authority=a", ":path=/");
        var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\n");
    }

    [Fact]
    public void Requests_on_a_connection_over_the_connection_limit_get_429()
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with
        {
            Limits =
                [new LimitSettings("l", new LimitKey(StickKey.Source), LimitCount.OpenConnections, 0, default, new LimitAction.Deny(429))],
        });
        var client = new Http2TestPeer(plane.Connect());

        client.SendRequest(1, isEnd: true, ":method=GET", ":scheme=http", ":authority=a", ":path=/");

        Assert.StartsWith("HEADERS 1 :status=429", client.Next());
    }
}
