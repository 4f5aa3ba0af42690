using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http;

public sealed class DateHeaderTests
{
    [Theory]
    [InlineData("GET / HTTP/1.0", "", 200, "^Date: .* GMT$")]
    [InlineData("GET / HTTP/1.0", "date: own\r\n", 200, "^date: own$")]
    [InlineData("GET / HTTP/1.1", "", 400, "^Date: .* GMT$")]
    public void Own_response_has_one_date(string requestLine, string fields, int status, string pattern)
    {
        var action = new ReturnAction(200, "text/plain", "Date: in the body\r\n") { Fields = fields };
        using var proxy = new HttpProxyFixture(new HttpSettings { Rules = [new HttpRule(null, action)] });
        var client = proxy.Connect();

        client.SendText($"{requestLine}\r\n\r\n");

        using var reader = new StreamReader(new NetworkStream(client));
        var head = reader.ReadToEnd().Split("\r\n\r\n")[0].Split("\r\n");
        Assert.StartsWith($"HTTP/1.1 {status} ", head[0]);
        Assert.Matches(pattern, Assert.Single(head, line => line.StartsWith("date:", StringComparison.OrdinalIgnoreCase)));
    }
}
