using System.Net;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http3;

[Trait("Tier", "Full")]
public sealed class QuicBindTests
{
    [Fact]
    public async Task Bind_beside_a_wildcard_gets_the_new_clients_of_its_address_and_lets_open_requests_finish()
    {
        using var site = new Http3Site();
        var address = ProxyFixture.FreePort();
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Binds = [new IPEndPoint(IPAddress.Any, address.Port)] });
        // The small window makes the download depend on the client's packets.
        var options = $"-q --download={site.Authority.Folder} --max-data=20K --max-window=20K";
        var download = site.RequestAsync(options, via: address);
        using var server = site.Accept(out _);

        var forbidden = new HttpSettings { Rules = [new(null, new ReturnAction(403, "", ""))] };
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Name = "single", Binds = [address], Http = forbidden });
        Assert.Contains("[:status: 403]", await site.RequestAsync(via: address));

        var body = new string('x', 60_000);
        server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}");
        await download;
        Assert.Equal(body, await File.ReadAllTextAsync(site.PathOf("file")));
    }
}
