using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

public sealed class SuspendedRequestTests : IDisposable
{
    private const string Login = "GET /verify HTTP/1.1\r\nX-Login-Service: app\r\n"
        + "Host: a\r\nX-Forwarded-Host: a\r\nX-Forwarded-Method: POST\r\n"
        + "X-Forwarded-Proto: http\r\nX-Forwarded-For: 127.0.0.1\r\nX-Real-IP: 127.0.0.1\r\nX-Forwarded-Uri: /\r\n\r\n";

    private readonly HttpProxyFixture _proxy =
        new(new HttpSettings { Rules = [new(null, new ForwardAuthAction("app", "/verify", []))] });
    private readonly Socket _client;
    private readonly Socket _service;

    public SuspendedRequestTests()
    {
        _client = _proxy.Connect();
        _client.SendText(HttpProxyFixture.Post);
        _service = _proxy.Accept();
        _service.Expect(Login);
    }

    public void Dispose() => _proxy.Dispose();

    [Fact]
    public void Request_waiting_for_an_external_service_completes_despite_a_reload_and_a_drain()
    {
        _proxy.Plane.OpenFrontend(_proxy.Frontend with { Http = new HttpSettings { Rules = [new(null, new DenyAction(403))] } });
        _proxy.SetStopping(true);
        _service.SendText("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nunfinished");

        var server = _proxy.Accept();
        server.Expect(HttpProxyFixture.Post);
        server.SendText(HttpProxyFixture.Ok);
        AssertEnded(" 200 ");
    }

    [Fact]
    public void Invalid_response_from_the_external_service_gives_502()
    {
        _service.SendText("200 OK\r\n\r\n");
        AssertEnded(" 502 ");
    }

    [Fact]
    public void Client_reset_while_waiting_for_an_external_service_leaks_no_buffer()
    {
        _client.LingerState = new LingerOption(true, 0);
        _client.Close();
        AssertEnded(" CH-- ");
    }

    private void AssertEnded(string logged)
    {
        Assert.Contains(logged, _proxy.NextLogLine());
        Assert.Equal((0, 0), _proxy.Plane.GetHeldResources());
    }
}
