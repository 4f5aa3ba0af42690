using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using System.Threading.Channels;
using Grpc.AspNetCore.Server.Model;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace HaActors.Lab.Tests.Traffic.Features;

/// <summary>
/// Servers s1 and s2 on Kestrel, each with a port for HTTP/1.1 and one for HTTP/2. Every response names its server in X-Server, and
/// repeats the request's X-Added and Cookie headers in X-Seen-Added and X-Seen-Cookie.
/// </summary>
public sealed class FeatureServers : IAsyncLifetime
{
    private readonly Dictionary<(string Name, bool IsHttp2), int> _ports = [];
    private readonly ConcurrentDictionary<string, Channel<string>> _feeds = [];
    private readonly WebApplication _application;

    public FeatureServers()
    {
        foreach (var server in new[] { ("s1", false), ("s1", true), ("s2", false), ("s2", true) })
            _ports[server] = TestPorts.Next();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            foreach (var ((_, isHttp2), port) in _ports)
                kestrel.Listen(IPAddress.Loopback, port, on => on.Protocols = isHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1);
        });
        var service = new TextService();
        builder.Services.AddSingleton(service).AddSingleton<IServiceMethodProvider<TextService>>(service).AddGrpc();
        _application = builder.Build();
        _application.Use(DescribeAsync).UseWebSockets();
        _application.MapGrpcService<TextService>();
        _application.Map("/socket", EchoAsync);
        _application.Map("/feed/{id}/{trailerLength}", StreamAsync);
    }

    public int PortOf(string server, bool isHttp2) => _ports[(server, isHttp2)];

    /// <summary>The lines that the response to /feed/ID sends. Completing the channel ends the response.</summary>
    public Channel<string> Feed(string id) => _feeds.GetOrAdd(id, _ => Channel.CreateUnbounded<string>());

    public async ValueTask InitializeAsync() => await _application.StartAsync();

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static async Task EchoAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var buffer = new byte[4096];
        while (await socket.ReceiveAsync(buffer, context.RequestAborted) is { MessageType: WebSocketMessageType.Text } part)
            await socket.SendAsync(buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, context.RequestAborted);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "bye", context.RequestAborted);
    }

    private Task DescribeAsync(HttpContext context, RequestDelegate next)
    {
        context.Response.Headers["X-Server"] = _ports.Single(server => server.Value == context.Connection.LocalPort).Key.Name;
        context.Response.Headers["X-Seen-Added"] = context.Request.Headers["X-Added"];
        context.Response.Headers["X-Seen-Cookie"] = context.Request.Headers.Cookie;
        return next(context);
    }

    /// <summary>The first line repeats the request body. HTTP/2 responses end with the trailer X-End.</summary>
    private async Task StreamAsync(HttpContext context, string id, int trailerLength)
    {
        if (context.Response.SupportsTrailers())
        {
            context.Response.Headers["X-End-Length"] = $"{trailerLength}";
            context.Response.AppendTrailer("X-End", new string('e', trailerLength));
        }

        context.Response.ContentType = context.Request.Headers.Accept;
        await context.Response.WriteAsync($"{await new StreamReader(context.Request.Body).ReadToEndAsync()}\n");
        await foreach (var line in Feed(id).Reader.ReadAllAsync(context.RequestAborted))
            await context.Response.WriteAsync($"{line}\n");
    }
}
