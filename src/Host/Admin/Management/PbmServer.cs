using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.PbmProtocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Admin.Management;

/// <summary>Serves pbm on the socket file and port of <c>ha.admin.pbm</c>. It belongs to the process and outlives actor systems.</summary>
internal sealed partial class PbmServer : IDisposable
{
    /// <summary>The pause after a failed accept, for example when file descriptors have run out.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RejectionLogInterval = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger;
    private readonly WorkerDetector? _workers;
    private readonly CancellationTokenSource _stopped = new();
    private ManagedNode? _node;
    private PbmListener? _port;
    private PbmListener? _file;
    private IPEndPoint? _endpoint;
    private string _path;

    /// <summary>Opens the listeners. Clients wait in the backlog until the first call of <see cref="AttachNode"/>.</summary>
    /// <exception cref="IOException">The port is not available. The message is for the operator.</exception>
    public PbmServer(PbmSettings settings, IReadOnlyList<PbmCommand> commands, ILogger? logger = null, WorkerDetector? workers = null)
    {
        _workers = workers;
        _logger = logger ?? NullLogger.Instance;
        Access = new AccessControl(settings, _workers);
        Commands = [.. commands.Select(JsonResult.AddTo)];
        Help = HelpOf(commands);
        _path = settings.Socket;
        RebindTcp(settings.Endpoint);
        if (settings.Socket.Length > 0)
            TryOpenUnixSocket(settings.Socket);
    }

    public AccessControl Access { get; private set; }

    public IReadOnlyList<PbmCommand> Commands { get; }

    public IReadOnlyList<PaletteHelp> Help { get; }

    /// <summary>Replaces the program. Completes only if it stays, with the failure if any. Null until the node has started.</summary>
    public Func<UpgradeCall, Task<string?>>? Upgrade { get; set; }

    /// <summary>Null until the node has started.</summary>
    public Func<ReviewLibraries, Task<LibraryState>>? ReviewLibraries { get; set; }

    /// <summary>Set before the first client is accepted.</summary>
    public ManagedNode Node => Volatile.Read(ref _node)!;

    public static IReadOnlyList<PaletteHelp> HelpOf(IEnumerable<PbmCommand> commands) =>
        [.. commands.GroupBy(c => c.Palette, c => JsonResult.AddTo(c).ToHelp(), (name, group) => new PaletteHelp(name, [.. group]))];

    /// <summary>Directs all later commands to this actor system.</summary>
    public void AttachNode(ManagedNode node)
    {
        if (Interlocked.Exchange(ref _node, node) is not null)
            return;
        StartAccepting(_port);
        StartAccepting(_file);
    }

    /// <summary>
    /// Applies new settings. Clients stay connected, and the new access levels apply from their next command. Must not be called
    /// concurrently.
    /// </summary>
    /// <exception cref="IOException">A listener is not available. The message is for the operator.</exception>
    public void Reconfigure(PbmSettings settings)
    {
        Access = new AccessControl(settings, _workers);
        if (!Equals(settings.Endpoint, _endpoint))
            RebindTcp(settings.Endpoint);
        if (settings.Socket != _path)
            RebindUnixSocket(settings.Socket);
    }

    public void Dispose()
    {
        _stopped.Cancel();
        _port?.Dispose();
        _file?.Dispose();
    }

    private void RebindTcp(IPEndPoint? endpoint)
    {
        // Close the old listener first, because the new address may overlap the old one.
        Interlocked.Exchange(ref _port, null)?.Dispose();
        _endpoint = null;
        try
        {
            (_port, _endpoint) = (endpoint is null ? null : PbmListener.OpenTcp(endpoint.Address, endpoint.Port), endpoint);
            StartAccepting(_port);
        }
        catch (SocketException e)
        {
            throw new IOException($"cannot listen on {endpoint} (ha.admin.pbm.host, ha.admin.pbm.port): {e.Message}", e);
        }
    }

    private void RebindUnixSocket(string path)
    {
        try
        {
            Interlocked.Exchange(ref _file, path.Length == 0 ? null : PbmListener.OpenUnixSocket(path))?.Dispose();
            _path = path;
            StartAccepting(_file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            throw new IOException($"cannot listen on {path} (ha.admin.pbm.socket): {e.Message}", e);
        }
    }

    private void StartAccepting(PbmListener? listener)
    {
        if (listener is null || Volatile.Read(ref _node) is null)
            return;
        LogListening(_logger, listener.Socket.LocalEndPoint);
        _ = Task.Run(() => AcceptAsync(listener.Socket));
    }

    /// <summary>
    /// Opens the socket file if possible. A failure is not fatal, because several nodes on one machine have the same default socket path
    /// and only one of them can use it.
    /// </summary>
    private void TryOpenUnixSocket(string path)
    {
        try
        {
            _file = PbmListener.OpenUnixSocket(path);
        }
        catch (UnauthorizedAccessException) when (path == SocketFiles.OfSystem && _endpoint is not null)
        {
            LogPortOnly(_logger, path, _endpoint);
        }
        catch (IOException e) when (File.Exists(path))
        {
            LogSocketInUse(_logger, path, e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            LogListenFailed(_logger, path, e.Message);
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        var slots = new ClientSlots();
        long? lastLogged = null;
        while (!_stopped.IsCancellationRequested)
        {
            try
            {
                var client = await listener.AcceptAsync(_stopped.Token);
                var isGuest = client.AddressFamily == AddressFamily.Unix && !Access.IsPrivileged(Caller.Identify(client));
                var connection = new PbmConnection(client, this, isGuest);
                if (slots.TryAdd(connection))
                {
                    _ = Task.Run(() => ServeAsync(connection, slots));
                    continue;
                }

                _ = connection.RejectAsync($"the node serves {ClientSlots.MaxClients} clients already; try again later");
                if (lastLogged is { } last && TimeProvider.System.GetElapsedTime(last) < RejectionLogInterval)
                    continue;
                lastLogged = TimeProvider.System.GetTimestamp();
                LogTooManyClients(_logger, listener.LocalEndPoint);
            }
            catch (Exception) when (_stopped.IsCancellationRequested || (listener != _port?.Socket && listener != _file?.Socket))
            {
                return;
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                LogAcceptFailed(_logger, e.Message);
                await Task.Delay(RetryDelay);
            }
        }
    }

    private async Task ServeAsync(PbmConnection connection, ClientSlots slots)
    {
        using var registration = _stopped.Token.Register(connection.Close);
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            slots.Remove(connection);
        }
    }

    [LoggerMessage(LogLevel.Information, "listening on {Endpoint}")]
    private static partial void LogListening(ILogger logger, EndPoint? endpoint);

    [LoggerMessage(LogLevel.Information, "the socket {Path} is in use by another process: {Reason}")]
    private static partial void LogSocketInUse(ILogger logger, string path, string reason);

    [LoggerMessage(LogLevel.Information, "This account may not create {Path}, so commands connect to {Endpoint}.")]
    private static partial void LogPortOnly(ILogger logger, string path, IPEndPoint endpoint);

    [LoggerMessage(LogLevel.Warning, "cannot listen on {Path} (ha.admin.pbm.socket): {Reason}")]
    private static partial void LogListenFailed(ILogger logger, string path, string reason);

    [LoggerMessage(LogLevel.Warning, "Rejecting clients on {Endpoint}: too many clients are running commands.")]
    private static partial void LogTooManyClients(ILogger logger, EndPoint? endpoint);

    [LoggerMessage(LogLevel.Warning, "Could not accept a client: {Reason}")]
    private static partial void LogAcceptFailed(ILogger logger, string reason);
}
