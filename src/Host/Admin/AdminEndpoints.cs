using System.Net.Sockets;
using HaActors.Actors.Admin;
using HaActors.Actors.Intent;
using HaActors.Config;
using HaActors.Host.Admin.Api;
using HaActors.Host.Admin.Management;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Host.Admin.Web;
using HaActors.Host.Commands;
using HaActors.Net.Certificates;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Admin;

/// <summary>
/// The listeners of <c>ha.admin</c>: pbm, HAProxy's socket and the web server. They outlive actor systems, and a reload reconfigures them.
/// One per process. Thread-safe.
/// </summary>
internal sealed class AdminEndpoints(Reloader reloader, IntentHolder intent, EventTally tally, ILoggerFactory logs) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly string _name = reloader.Current.Services.Node.Name;
    private readonly EntityTags _tags = new(reloader, intent);
    private PbmServer? _pbm;
    private (HaproxySocketSettings Settings, StatsSocketServer Server)? _socket;
    private StatusPages? _pages;
    private volatile ManagedNode? _inService;

    /// <summary>Has the renewals of the page's certificate.</summary>
    public LiveCertificates? Certificates { private get; init; }

    public WorkerDetector? Workers { private get; init; }

    /// <summary>
    /// Opens, changes and closes listeners to match the settings. If it fails, the caller must call it again with the previous settings to
    /// restore them.
    /// </summary>
    /// <returns>Null on success, otherwise an error message.</returns>
    public string? Configure(AdminSettings settings)
    {
        lock (_lock)
        {
            try
            {
                ConfigureSocket(settings.HaproxySocket);
                _pbm ??= new PbmServer(settings.Pbm, Palettes.All, logs.CreateLogger("pbm"), Workers);
                _pbm.Reconfigure(settings.Pbm);
                ConfigurePages(settings.Http);
                return null;
            }
            catch (IOException e)
            {
                return e.Message;
            }
        }
    }

    /// <summary>Attaches the node to the pbm server only, so that pbm clients can reach a node that is still starting.</summary>
    public void AttachNodeToPbm(ManagedNode node) => _pbm!.AttachNode(node);

    /// <summary>Sets <see cref="PbmServer.Upgrade"/> and <see cref="PbmServer.ReviewLibraries"/>.</summary>
    public void AcceptUpgrades(
        Func<UpgradeCall, Task<string?>> upgrade, Func<PbmProtocol.ReviewLibraries, Task<PbmProtocol.LibraryState>> review)
    {
        _pbm!.ReviewLibraries = review;
        _pbm.Upgrade = upgrade;
    }

    /// <summary>Directs all later requests to this actor system.</summary>
    public void AttachNode(ManagedNode node)
    {
        lock (_lock)
        {
            _inService = node;
            AttachNodeToPbm(node);
            _pages?.Alerts = node.Alerts;
            _pages?.Console = node.Console;
            _socket?.Server.Attach(node.Console);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_pages is { } pages)
            await pages.DisposeAsync();
        _pbm?.Dispose();
        _socket?.Server.Dispose();
    }

    private void ConfigureSocket(HaproxySocketSettings? settings)
    {
        if (settings == _socket?.Settings)
            return;
        _socket?.Server.Dispose();
        _socket = null;
        if (settings is not null)
            _socket = (settings, StatsSocketServer.Start(settings, _name, tally, Workers));
        if (_inService is { } node)
            _socket?.Server.Attach(node.Console);
    }

    private void ConfigurePages(StatusPageSettings? settings)
    {
        if (settings is not null && _pages?.TryReconfigure(settings) == true)
            return;
        _pages?.StopInBackground();
        _pages = null;
        if (settings is null)
            return;
        try
        {
            var api = new RestApi(Palettes.All, () => _inService, _tags);
            _pages = new StatusPages(settings, _name, tally, logs.CreateLogger("pages"), api, Certificates)
            {
                Alerts = _inService?.Alerts,
                Console = _inService?.Console,
            };
        }
        catch (SocketException e)
        {
            throw new IOException($"cannot listen on {settings.Endpoint} (ha.admin.http.bind): {e.Message}", e);
        }
    }
}
