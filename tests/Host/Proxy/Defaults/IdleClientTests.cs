using System.Net;
using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Defaults;

public sealed class IdleClientTests : KeptClientTest
{
    private const string Site = "\"a.test\".respond = 204";

    [Theory]
    [InlineData("", 75, 10)]
    [InlineData("ha.frontend-defaults.timeout-http-keep-alive = 3s", 3, 3)]
    [InlineData("ha.frontends.sites-http.timeout-http-keep-alive = 3s", 3, 10)]
    public void Only_sites_wait_75_seconds_unless_another_time_is_written(string more, int ofSites, int ofOthers)
    {
        var frontends = Read(Site, $"{more}\nha.frontends.own {{ bind = \":1\", mode = http, rules = [deny] }}").Frontends;

        var seconds = frontends.ToDictionary(each => each.Name, each => each.Http!.KeepAliveTimeout.TotalSeconds);
        Assert.Equal([ofSites, ofOthers], [seconds["sites-http"], seconds["own"]]);
    }

    [Fact]
    public async Task Idle_client_keeps_its_connection_while_slots_are_free()
    {
        Configure(Site);
        using var client = await ConnectAsync();
        await ExchangeAsync(client);
        Skip(20);

        Assert.Equal(204, await StatusAsync("a.test/"));
        Assert.StartsWith("HTTP/1.1 204", await ExchangeAsync(client));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public async Task Idle_clients_give_way_to_new_ones_on_any_loop(int slots)
    {
        Configure(Site, $"ha.frontends.sites-http {{ maxconn = {slots}, timeout-http-keep-alive = 1h }}");
        List<Socket> clients = [];
        for (var i = 0; i < slots + 6; i++)
        {
            clients.Add(await ConnectAsync());
            Assert.StartsWith("HTTP/1.1 204", await ExchangeAsync(clients[^1]));
            Skip(2);
        }

        // A process that another test is starting can hold a closed socket for a moment, which delays its FIN.
        Poll.Until(() => CountOpen() <= slots, Timeout);
        Assert.InRange(CountOpen(), (slots + 1) / 2, slots);
        clients.ForEach(client => client.Dispose());

        int CountOpen() => clients.Count(client => !client.Poll(0, SelectMode.SelectRead));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Idle_client_does_not_prolong_a_drain(bool isOfNode)
    {
        Configure(Site, "ha.frontends.sites-http.timeout-http-keep-alive = 1h");
        using var client = await ConnectAsync();
        await ExchangeAsync(client);

        if (isOfNode)
            Plane.SetStopping(true);
        else
            Plane.SetDrainingAddresses([IPAddress.Loopback]);
        Skip(5);

        Assert.Equal("", await ReceiveAsync(client));
    }
}
