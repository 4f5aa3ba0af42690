using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Preface;

/// <summary>Tests source-client when this node cannot use the client's address as the source.</summary>
public sealed class ClientAddressTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Failure_to_bind_the_client_address_is_not_a_server_error(bool isHttp)
    {
        using var plane = new ProxyFixture(loops: 1, http: isHttp ? new HttpSettings() : null);
        var bind = new IPEndPoint(IPAddress.IPv6Loopback, plane.Endpoint.Port);
        plane.Plane.OpenFrontend(plane.Frontend with { Binds = [bind] });
        // The server is IPv4, so the client's IPv6 address cannot be the source.
        plane.Plane.ReplacePool(Pool(0, plane.Listen()) with { Balancing = new() { SourceClient = true } });

        using (var client = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp))
        {
            client.ReceiveTimeout = (int)TestTimeout.TotalMilliseconds;
            client.Connect(bind);
            if (isHttp)
            {
                client.SendText(HttpProxyFixture.Get);
                Assert.StartsWith("HTTP/1.1 500 ", client.ReceiveToEnd());
            }
            else
            {
                client.ExpectReset();
            }
        }

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.NoResources) == 1, "the outcome");
        Assert.True(plane.Server("s1") is { ConnectErrors: 0, ErrorsInARow: 0, BadAnswersInARow: 0 });
    }
}
