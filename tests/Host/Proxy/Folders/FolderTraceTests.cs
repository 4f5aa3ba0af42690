using System.Net;
using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Proxy.Folders;

public sealed class FolderTraceTests : SiteProxyTest
{
    [Theory]
    [InlineData("to = @A", "goes to the only usable server")]
    [InlineData("log = on", "responds itself")]
    public void Route_names_the_servers_beside_a_folder(string keys, string result)
    {
        Configure($"\"a.test\" {{ root = /srv, {keys} }}");

        var query = new RouteQuery("sites-http", IPAddress.Loopback, Endpoint, "", "GET /a HTTP/1.1\r\nHost: a.test\r\n\r\n");

        Assert.Contains(result, Plane.TraceRoute(query)[^1].Text);
    }
}
