using HaActors.Host.Commands.Metrics;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class HttpVersionMetricTests : ConfiguredProxyTest
{
    [Fact]
    public async Task Requests_are_counted_by_the_version_of_their_client()
    {
        Configure("");
        await StatusAsync("/");
        UsesHttp2 = true;
        await StatusAsync("/");
        await StatusAsync("/");
        Poll.Until(() => Plane.ReadCounters().Frontends.Single().Http2Requests == 2, Patience);

        var text = new PrometheusText();
        DeclaredMetrics.AddMetrics(text, Plane.ReadCounters());
        Assert.Contains(
            """
            haactors_frontend_http_requests_total{frontend="www",version="1"} 1
            haactors_frontend_http_requests_total{frontend="www",version="2"} 2
            haactors_frontend_http_requests_total{frontend="www",version="3"} 0
            """,
            text.ToString());
    }
}
