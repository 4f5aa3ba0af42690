using HaActors.Actors.Admin;
using HaActors.Host.Commands;
using HaActors.Host.Config;
using HaActors.Host.Http.Live;
using HaActors.Host.Logging;
using HaActors.Net.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace HaActors.Host.Http;

/// <summary>
/// The node's web pages: <c>/</c> is the live page, <c>/tables</c> shows every table without scripts, <c>/SUBJECT.json</c> what <c>pbm … SUBJECT show -o json</c>
/// prints, <c>/metrics</c> what Prometheus reads, <c>/alive</c> answers as long as the process does. One per process; it outlives the actor systems, whose
/// console it is given.
/// </summary>
internal sealed class StatusPages : IAsyncDisposable
{
    private const string Alive = "/alive";

    /// <summary>For the head of a request, once it has begun.</summary>
    private static readonly TimeSpan HeadLimit = TimeSpan.FromSeconds(5);

    /// <summary>If no visitor has come by then. Not only when one does: that may be at a time when the disk or the processors are in trouble.</summary>
    private static readonly TimeSpan LoadAfter = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(1);

    private static readonly CommandResult NotYet = new(false, "this node is not in service yet");

    private readonly string _node;
    private readonly Tally _tally;
    private readonly CancellationTokenSource _stop = new();
    private readonly PagePort? _port;
    private readonly Task<WebApplication?> _server = Task.FromResult<WebApplication?>(null);
    private volatile NodeConsole? _console;

    /// <param name="settings">Null: no pages.</param>
    /// <param name="node">Name of this node, for the heading.</param>
    /// <param name="tally">Counts whom they refuse; null: nobody wants to know.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The endpoint cannot be had.</exception>
    public StatusPages(StatusPageSettings? settings, string node, Tally? tally = null)
    {
        (_node, _tally) = (node, tally ?? new Tally());
        if (settings is null)
            return;
        var port = _port = new PagePort(settings.Endpoint);
        Address = new Uri($"{(settings.Certificate is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps)}://{port.Endpoint}");
        var history = new TrafficHistory(() => _console, TimeProvider.System);
        _ = history.FollowAsync(_stop.Token);
        _server = Task.Run(() => ServeAsync(settings, port, history));
    }

    /// <summary>Who answers; null: the node is not in service yet.</summary>
    public NodeConsole? Console
    {
        set => _console = value;
    }

    /// <summary>Where the pages are, with the port that was given; null: nowhere.</summary>
    public Uri? Address { get; }

    public async ValueTask DisposeAsync()
    {
        // Those who look on would have the server wait for them.
        await _stop.CancelAsync();
        if (await _server is { } server)
        {
            using var limit = new CancellationTokenSource(StopLimit);
            await server.StopAsync(limit.Token);
            await server.DisposeAsync();
        }

        _port?.Dispose();
    }

    /// <returns>Null: the node has stopped before anybody came, or the server cannot run, which was said.</returns>
    private async Task<WebApplication?> ServeAsync(StatusPageSettings settings, PagePort port, TrafficHistory history)
    {
        try
        {
            await port.AwaitVisitorAsync(LoadAfter, _stop.Token);
            var server = Build(settings, port, history);
            await server.StartAsync();
            return server;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (Exception e)
        {
            // The node may own addresses by now, which matter more.
            HostLog.Current.Error("host", $"no pages on {port.Endpoint}: {e.GetBaseException().Message}");
            port.Dispose();
            return null;
        }
    }

    private WebApplication Build(StatusPageSettings settings, PagePort port, TrafficHistory history)
    {
        var visitors = new PageVisitors(_tally);
        // The other builders obey an appsettings.json in the working directory, and watch every folder below it for one: of a service, the whole machine.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, ProcessLifetime>();
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.CreateBoundListenSocket = _ => port.Socket).ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.RequestHeadersTimeout = HeadLimit;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Listen(port.Endpoint, listener =>
            {
                // Before TLS, whose handshake may be silent, too.
                listener.Use(next => connection => visitors.AdmitAsync(connection, next));
                Secure(listener, settings.Certificate);
            });
        });
        builder.WebHost.UseKestrelHttpsConfiguration();
        var app = builder.Build();
        // A browser that shows a stranger's page has no login to give away.
        Func<HttpContext, RequestDelegate, Task> check = settings.Logins.IsEmpty && settings.Viewers.IsEmpty
            ? new PageHosts(_node, settings.Hosts, _tally).CheckAsync
            : new PageLogins(settings.Logins, settings.Viewers, _tally, TimeProvider.System).CheckAsync;
        app.UseWhen(context => context.Request.Path != Alive, pages => pages.Use(check));
        app.Use(visitors.AnswerAsync);
        app.MapGet(Alive, () => Results.Text("alive\n"));
        app.MapGet("/tables", PageAsync);
        MapLivePage(app, history);
        // HAProxy's path under any page, and one for those who cannot ask for it.
        app.MapGet("/;csv", CsvAsync);
        app.MapGet("/stats;csv", CsvAsync);
        app.MapGet("/haproxy", context => context.Request.QueryString.Value == "?stats;csv" ? CsvAsync(context) : Results.Redirect("/").ExecuteAsync(context));
        app.MapGet("/metrics", MetricsAsync);
        foreach (var subject in NodeConsole.Subjects)
            app.MapGet($"/{subject}.json", (RequestDelegate)(context => TableAsync(context, subject)));
        return app;
    }

    private void MapLivePage(WebApplication app, TrafficHistory history)
    {
        var guard = new OrderGuard(_node);
        var stream = new LiveStream(_node, new LiveFeed(() => _console, history, TimeProvider.System), guard, _tally, _stop.Token);
        PageFiles.Map(app, () => _console is not null, PageAsync);
        app.MapGet("/live", stream.SendAsync);
        new PageOrders(() => _console, guard, _tally).Map(app);
    }

    private static void Secure(ListenOptions listener, TlsCertificate? files)
    {
        if (files is null)
            return;
        var certificate = new PageCertificate(files);
        listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(certificate.Options) });
    }

    private async Task TableAsync(HttpContext context, string subject)
    {
        var result = await ShowAsync(subject, RowFormat.Json);
        context.Response.StatusCode = result.Ok ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = result.Ok ? "application/json" : "text/plain; charset=utf-8";
        await context.Response.WriteAsync(result.Text + "\n");
    }

    private async Task CsvAsync(HttpContext context) =>
        await TextAsync(context, _console is { } console ? await console.CsvAsync() : NotYet, "text/plain; charset=utf-8");

    private async Task MetricsAsync(HttpContext context) =>
        await TextAsync(context, _console is { } console ? await console.MetricsAsync() : NotYet, PrometheusText.ContentType);

    private static async Task TextAsync(HttpContext context, CommandResult result, string contentType)
    {
        context.Response.StatusCode = result.Ok ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = result.Ok ? contentType : "text/plain; charset=utf-8";
        await context.Response.WriteAsync(result.Text);
    }

    private async Task PageAsync(HttpContext context)
    {
        var tables = await Task.WhenAll(NodeConsole.Subjects.Select(subject => ShowAsync(subject, RowFormat.Html)));
        context.Response.StatusCode = tables.All(table => table.Ok) ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'";
        await context.Response.WriteAsync(StatusPage.Render(_node, NodeConsole.Subjects.Zip(tables)));
    }

    private Task<CommandResult> ShowAsync(string subject, RowFormat format) =>
        _console is { } console ? console.ShowAsync(subject, format) : Task.FromResult(NotYet);

    /// <summary>Signals belong to the node; by default the web server would take them for itself.</summary>
    private sealed class ProcessLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
