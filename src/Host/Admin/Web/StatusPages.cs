using System.Net;
using System.Net.Security;
using HaActors.Actors.Admin;
using HaActors.Actors.Alerts;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Api;
using HaActors.Host.Admin.Management;
using HaActors.Host.Admin.Web.Live;
using HaActors.Host.Commands;
using HaActors.Host.Commands.Metrics;
using HaActors.Net.Certificates;
using HaActors.Net.Common;
using HaActors.Net.Health;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// The node's web server. <c>/</c> is the live page, <c>/tables</c> shows all tables without scripts, <c>/SUBJECT.json</c> matches <c>pbm …
/// SUBJECT show -o json</c>, <c>/metrics</c> is for Prometheus, and <c>/alive</c> responds while the process runs. There is one instance
/// per process. It outlives the actor systems and sends commands to the one that is currently running.
/// </summary>
internal sealed partial class StatusPages : IAsyncDisposable
{
    private const string AlivePath = "/alive";

    /// <summary>The timeout for receiving the request headers, measured from the first byte of the request.</summary>
    private static readonly TimeSpan RequestHeadersTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The web server is loaded after this time even if no client has connected. If loading waited for the first request, it might have to
    /// happen just when the disk or CPU is overloaded or failing.
    /// </summary>
    private static readonly TimeSpan LoadAfter = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a web server that a reload has replaced may keep running to finish its requests. One of those may be the reload request
    /// itself.
    /// </summary>
    private static readonly TimeSpan RetireTimeout = TimeSpan.FromSeconds(30);

    // Monitors often probe HAProxy's statistics page with HEAD.
    private static readonly string[] ReadMethods = [HttpMethods.Get, HttpMethods.Head];

    private static readonly CommandResult NotInService = new(false, "this node is not in service yet");

    private readonly ILogger _logger;
    private readonly string _node;
    private readonly EventTally _tally;
    private readonly CancellationTokenSource _stop = new();
    private readonly PageListener? _port;
    private readonly Task<WebApplication?> _server = Task.FromResult<WebApplication?>(null);
    private readonly StatusPageSettings? _bound;
    private readonly RestApi? _api;
    private readonly LiveCertificates _live;
    private volatile StreamCertificate? _certificate;
    private volatile WebAccess? _access;
    private volatile string[] _aliases = [];
    private volatile NodeConsole? _console;

    /// <param name="settings">Null turns the pages off.</param>
    /// <param name="node">Name of this node, for the heading.</param>
    /// <param name="tally">Counts rejected requests. May be null.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The endpoint cannot be bound.</exception>
    public StatusPages(
        StatusPageSettings? settings, string node, EventTally? tally = null, ILogger? logger = null, RestApi? api = null,
        LiveCertificates? certificates = null)
    {
        _live = certificates ?? new LiveCertificates();
        (_node, _tally, _logger) = (node, tally ?? new EventTally(), logger ?? NullLogger.Instance);
        if (settings is null)
            return;
        (_bound, _api, _access) = (settings, api, new WebAccess(settings, node, _tally, _logger));
        _aliases = [.. settings.Aliases];
        UseCertificate(settings);
        var port = _port = new PageListener(settings.Endpoint);
        Address = new Uri($"{(settings.Certificate is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps)}://{port.Endpoint}");
        LogAddress(_logger, Address);
        var history = new TrafficHistory(() => _console, TimeProvider.System);
        _ = history.RunAsync(_stop.Token);
        _server = Task.Run(() => ServeAsync(settings, port, history));
    }

    /// <summary>The console through which requests are executed. Null while the node is not in service.</summary>
    public NodeConsole? Console
    {
        set => _console = value;
    }

    /// <summary>The table to which the page writes silences. Set it before <see cref="Console"/>.</summary>
    public AlertTable? Alerts { private get; set; }

    /// <summary>The base URL with the bound port, or null if the pages are off.</summary>
    public Uri? Address { get; }

    /// <summary>Applies new logins and tokens. Returns false if the settings cannot be applied without replacing the listener.</summary>
    public bool TryReconfigure(StatusPageSettings next)
    {
        if (!ListenerOf(next).Equals(ListenerOf(_bound)))
            return false;
        _aliases = [.. next.Aliases];
        UseCertificate(next);
        if (!_access!.HasSameAccessRules(next))
            Interlocked.Exchange(ref _access, new WebAccess(next, _node, _tally, _logger)).Revoke();
        return true;

        static object ListenerOf(StatusPageSettings? of) => (of?.Endpoint, of?.Certificate?.ChainFile, of?.Certificate?.KeyFile);
    }

    /// <summary>Frees the port at once, and lets running requests finish in the background.</summary>
    public void StopInBackground()
    {
        _ = StopAsync(RetireTimeout);
        _port?.Dispose();
    }

    public async ValueTask DisposeAsync() => await StopAsync(StopTimeout);

    private async Task StopAsync(TimeSpan grace)
    {
        // End the live streams first, or the server would wait for them.
        _access?.Revoke();
        await _stop.CancelAsync();
        if (await _server is { } server)
        {
            using var timeout = new CancellationTokenSource(grace);
            await server.StopAsync(timeout.Token);
            await server.DisposeAsync();
        }

        _port?.Dispose();
    }

    /// <returns>Null if the node stopped before the server started, or if the start failed, which is logged.</returns>
    private async Task<WebApplication?> ServeAsync(StatusPageSettings settings, PageListener port, TrafficHistory history)
    {
        try
        {
            await port.WaitForClientAsync(LoadAfter, _stop.Token);
            var server = Build(settings, port, history);
            await server.StartAsync();
            return server;
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception e)
        {
            // Keep the node running: it may already own VIPs, which matter more than the pages.
            LogStartFailed(_logger, port.Endpoint, e.GetBaseException().Message);
            port.Dispose();
            return null;
        }
    }

    private WebApplication Build(StatusPageSettings settings, PageListener port, TrafficHistory history)
    {
        var limiter = new PageConnectionLimiter(_tally);
        // Use the empty builder, because the other builders read appsettings.json from the working directory and watch all folders below
        // it. A systemd service runs in /, so they would watch the whole file system.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, ProcessLifetime>();
        builder.WebHost.UseKestrelCore()
            .UseSockets(sockets => sockets.CreateBoundListenSocket = _ => port.Socket)
            .ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.RequestHeadersTimeout = RequestHeadersTimeout;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Listen(port.Endpoint, listener =>
            {
                // Apply the connection limit before TLS, because a client may also stall during the handshake.
                listener.Use(next => connection => limiter.AdmitAsync(connection, next));
                ConfigureTls(listener);
            });
        });
        builder.WebHost.UseKestrelHttpsConfiguration();
        var app = builder.Build();
        if (_api is not null)
        {
            app.MapWhen(
                context => context.Request.Path.StartsWithSegments(ApiOperation.Root), api => api.Run(c => ServeApiAsync(c, limiter)));
        }
        app.UseWhen(context => context.Request.Path != AlivePath, pages => pages.Use(CheckPageAccessAsync));
        app.Use(limiter.TrackRequestAsync);
        app.MapGet(AlivePath, () => Results.Text("alive\n"));
        app.MapMethods("/tables", ReadMethods, ServePageAsync);
        MapLivePage(app, history);
        // Serve the statistics at HAProxy's usual CSV URLs. A request for /haproxy that does not ask for CSV is redirected to the live
        // page.
        app.MapMethods("/;csv", ReadMethods, ServeCsvAsync);
        app.MapMethods("/stats;csv", ReadMethods, ServeCsvAsync);
        app.MapGet(
            "/haproxy",
            context => context.Request.QueryString.Value is "?stats;csv" or "?stats/;csv"
                ? ServeCsvAsync(context)
                : Results.Redirect("/").ExecuteAsync(context));
        app.MapMethods("/proxies/{names}", ReadMethods, ServeProxiesAsync);
        app.MapMethods("/metrics", ReadMethods, ServeMetricsAsync);
        foreach (var table in Palettes.Pages)
            app.MapGet($"/{table.Palette}.json", (RequestDelegate)(context => ServeTableAsync(context, table)));
        app.Use(ServeAliasAsync);
        return app;
    }

    private Task CheckPageAccessAsync(HttpContext context, RequestDelegate next)
    {
        var access = _access!;
        context.Features.Set(access);
        return access.IsPublic(context.Request) ? next(context) : access.CheckPageAsync(context, next);
    }

    private async Task ServeApiAsync(HttpContext context, PageConnectionLimiter limiter)
    {
        var access = _access!;
        if (await access.AuthenticateAsync(context) is { } token)
            await limiter.TrackRequestAsync(context, _ => _api!.HandleAsync(context, token, access.Revoked));
    }

    private Task ServeAliasAsync(HttpContext context, RequestDelegate next)
    {
        var target = context.Request.Path.Value + context.Request.QueryString.Value;
        var isAlias = _aliases.Any(alias => target.StartsWith(alias, StringComparison.Ordinal));
        var hasOwnPage = context.GetEndpoint() is RouteEndpoint && context.Request.Path != "/haproxy";
        if (!isAlias || hasOwnPage || !ReadMethods.Contains(context.Request.Method))
            return next(context);
        return target.Contains(";csv", StringComparison.Ordinal) ? ServeCsvAsync(context) : ServePageAsync(context);
    }

    private void MapLivePage(WebApplication app, TrafficHistory history)
    {
        var guard = new CsrfGuard(_node);
        var stream = new LiveStream(_node, CreateFeed(Audience.Operator), CreateFeed(Audience.Viewer), guard, _tally);
        PageFiles.MapEndpoints(app, () => _console is not null, ServePageAsync);
        app.MapGet("/live", context => stream.SendAsync(context, context.Features.Get<WebAccess>()!.Revoked));
        new PageCommands(() => _console, () => Alerts, guard, _tally).MapEndpoints(app);

        LiveFeed CreateFeed(Audience audience) => new(() => _console?.For(audience), history, TimeProvider.System);
    }

    private void UseCertificate(StatusPageSettings settings) =>
        _certificate = settings.Certificate is { } configured ? new StreamCertificate(configured, _live) : null;

    private void ConfigureTls(ListenOptions listener)
    {
        if (_certificate is not null)
            listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(CreateOptions()) });

        SslServerAuthenticationOptions CreateOptions() =>
            new() { ServerCertificateContext = _certificate!.GetContext(), CertificateChainPolicy = ChainPolicy.Create() };
    }

    private async Task ServeTableAsync(HttpContext context, PbmCommand table)
    {
        var result = await ShowAsync(context, table, RowFormat.Json);
        context.Response.StatusCode = result.Ok ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = result.Ok ? "application/json" : "text/plain; charset=utf-8";
        await context.Response.WriteAsync(result.Text + "\n");
    }

    private async Task ServeCsvAsync(HttpContext context) =>
        await WriteResultAsync(
            context, _console is { } console ? await console.GetStatsCsvAsync() : NotInService, "text/plain; charset=utf-8");

    private async Task ServeProxiesAsync(HttpContext context)
    {
        var parts = $"{context.Request.RouteValues["names"]}".Split(';');
        var asCsv = parts.Skip(1).Contains("csv");
        var result = _console is { } console ? await console.GetProxyStatsAsync(parts[0].Split(','), asCsv) : NotInService;
        if (asCsv)
            await WriteResultAsync(context, result, "text/plain; charset=utf-8");
        else
            await WritePageAsync(context, ["proxies"], [result]);
    }

    private async Task ServeMetricsAsync(HttpContext context)
    {
        var set = context.Request.Query["set"].ToString();
        if (set is not ("" or "full" or "small"))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            context.Response.ContentType = "text/plain; charset=utf-8";
            await context.Response.WriteAsync($"set = {set}: must be full or small\n");
            return;
        }

        var text = new PrometheusText { IsSmall = set == "small" };
        var result = _console is { } console ? await console.CollectMetricsAsync(text) : NotInService;
        if (!result.Ok)
        {
            await WriteResultAsync(context, result, PrometheusText.ContentType);
            return;
        }

        context.Response.ContentType = PrometheusText.ContentType;
        foreach (var chunk in text.RenderChunks().TakeWhile(_ => !context.RequestAborted.IsCancellationRequested))
            await context.Response.Body.WriteAsync(chunk);
    }

    private static async Task WriteResultAsync(HttpContext context, CommandResult result, string contentType)
    {
        context.Response.StatusCode = result.Ok ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = result.Ok ? contentType : "text/plain; charset=utf-8";
        await context.Response.WriteAsync(result.Text);
    }

    private async Task ServePageAsync(HttpContext context) => await WritePageAsync(
        context,
        Palettes.Pages.Select(table => table.Palette),
        await Task.WhenAll(Palettes.Pages.Select(table => ShowAsync(context, table, RowFormat.Html))));

    private async Task WritePageAsync(HttpContext context, IEnumerable<string> subjects, CommandResult[] tables)
    {
        context.Response.StatusCode = tables.All(table => table.Ok) ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'";
        await context.Response.WriteAsync(StatusPage.Render(_node, subjects.Zip(tables), _console?.Worker?.Counters));
    }

    private async Task<CommandResult> ShowAsync(HttpContext context, PbmCommand table, RowFormat format)
    {
        var console = _console?.For(PageAudience.Of(context));
        return console is null ? NotInService : await console.ExecuteAsync(() => table.ReadTable!(console, format));
    }

    /// <summary>Keeps the web server from handling process signals, which belong to the node.</summary>
    private sealed class ProcessLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Information, "The status page is at {Address}")]
    private static partial void LogAddress(ILogger logger, Uri address);

    [LoggerMessage(LogLevel.Error, "Cannot serve the status pages on {Endpoint}: {Reason}")]
    private static partial void LogStartFailed(ILogger logger, EndPoint endpoint, string reason);
}
