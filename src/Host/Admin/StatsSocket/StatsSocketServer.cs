using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Admin;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// An HAProxy-compatible stats socket. There is one instance per process. It outlives the actor systems and sends commands to the one that
/// is currently running.
/// </summary>
internal sealed class StatsSocketServer : IDisposable
{
    /// <summary>The limit on concurrent connections. A tool that uses this socket normally needs only one connection.</summary>
    public const int MaxClients = 32;

    /// <summary>Delay before the next accept after running out of file descriptors.</summary>
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly StatsSocketListener? _listener;
    private readonly StatsSocketCommands _commands;
    private readonly StatsSocketContext _source;
    private readonly PbmLevel _level;
    private readonly EventTally _tally;
    private readonly CancellationTokenSource _stop = new();
    private readonly WorkerDetector? _workers;
    private Task? _accepting;
    private int _clients;

    private StatsSocketServer(HaproxySocketSettings? settings, string node, EventTally tally, WorkerDetector? workers)
    {
        (_tally, _level) = (tally, settings?.Level ?? PbmLevel.None);
        _workers = workers;
        _source = new StatsSocketContext(node);
        _commands = new StatsSocketCommands(_source);
        if (settings is null)
            return;
        _listener = StatsSocketListener.Open(settings);
    }

    /// <param name="settings">Null turns the socket off.</param>
    /// <param name="tally">Counts rejected clients.</param>
    /// <exception cref="IOException">The endpoint is in use or not available.</exception>
    public static StatsSocketServer Start(HaproxySocketSettings? settings, string node, EventTally tally, WorkerDetector? workers = null) =>
        new(settings, node, tally, workers);

    /// <summary>
    /// Directs commands to the console. Until the first call, clients wait in the backlog: the protocol has no error status, so a tool
    /// would take a refusal for statistics.
    /// </summary>
    public void Attach(NodeConsole console)
    {
        _source.Attach(console);
        if (_listener is not null)
            _accepting ??= Task.Run(() => AcceptAsync(_listener.Socket));
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener?.Dispose();
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_stop.IsCancellationRequested)
        {
            Socket client;
            try
            {
                client = await listener.AcceptAsync(_stop.Token);
            }
            catch (SocketException)
            {
                // The client has disconnected, or the process is out of file descriptors.
                await Task.Delay(AcceptRetryDelay);
                continue;
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }

            if (Interlocked.Increment(ref _clients) <= MaxClients)
            {
                _ = ServeAsync(client);
                continue;
            }

            Interlocked.Decrement(ref _clients);
            _tally.Increment("haproxy-socket", "refused", "too many connections");
            client.Dispose();
        }
    }

    /// <summary>
    /// A worker only reads. The kernel forgets the owner of a closed TCP socket, and scripts do close without waiting for the reply. Such a
    /// client therefore counts as a worker only if the worker has a server on this port.
    /// </summary>
    private PbmLevel GetLevel(Socket client)
    {
        var caller = Caller.Identify(client);
        var isWorker = _workers?.MayBeWorker(caller) == true && (caller.User is not null || IsServerPort(client));
        return isWorker ? PbmLevel.User : _level;
    }

    private bool IsServerPort(Socket client) => client.LocalEndPoint is IPEndPoint own && _source.RequiredConsole.Settings.Backends
        .Any(backend => backend.Balancing.KeepsPort || backend.Servers.Any(server => server.Port == own.Port));

    private async Task ServeAsync(Socket client)
    {
        try
        {
            using (client)
                await new StatsSocketConnection(client, _commands, new(() => GetLevel(client))).ServeAsync(_stop.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The client disconnected or timed out, or the node is stopping.
        }
        finally
        {
            Interlocked.Decrement(ref _clients);
        }
    }
}
