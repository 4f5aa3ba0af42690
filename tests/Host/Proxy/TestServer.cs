using System.Collections.Concurrent;
using System.Net;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;

namespace HaActors.Host.Tests.Proxy;

/// <summary>A web server on loopback that records its requests.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private readonly WebApplication _application;

    public TestServer(RequestDelegate respond, HttpProtocols protocols = HttpProtocols.Http1, EndPoint? unixSocket = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.Listen(unixSocket ?? Endpoint, listener => listener.Protocols = protocols));
        _application = builder.Build();
        _application.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            var headers = context.Request.Headers.ToDictionary(each => each.Key, each => $"{each.Value}", StringComparer.OrdinalIgnoreCase);
            Requests.Enqueue(new Request($"{context.Request.Method} {context.Request.Path}", headers, await body.ReadToEndAsync())
            {
                Target = context.Features.Get<IHttpRequestFeature>()!.RawTarget,
            });
            await respond(context);
        });
        _application.Start();
    }

    public IPEndPoint Endpoint { get; } = TestPorts.NextEndpoint();

    public ConcurrentQueue<Request> Requests { get; } = new();

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    public sealed record Request(string Line, Dictionary<string, string> Headers, string Body)
    {
        /// <summary>The path and query, not decoded.</summary>
        public string Target { get; init; } = "";
    }
}
