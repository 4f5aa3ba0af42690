using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Quic;
using HaActors.Proxy.Listening;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// Keeps a <see cref="QuicEndpoint"/> open while a frontend serves HTTP/3 on it, and then until its last connection has ended. A failure
/// is reported and retried, and does not affect the frontend's TCP listeners. Used by the control thread.
/// </summary>
internal sealed partial class QuicEndpointSet : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<IPEndPoint, QuicEndpoint> _endpoints = [];
    private readonly ControlThread _control;
    private readonly WorkerSet _workers;
    private readonly ConfigurationState _configuration;
    private readonly WorkerOptions _options;
    private readonly ILogger _logger;
    private Dictionary<string, string> _failures = [];
    private HashSet<IPEndPoint> _unused = [];
    private Timer? _timer;
    private bool _isDisposed;

    public QuicEndpointSet(
        ControlThread control, WorkerSet workers, ConfigurationState configuration, WorkerOptions options, ILogger logger)
    {
        _control = control;
        _workers = workers;
        _configuration = configuration;
        _options = options;
        _logger = logger;
        Connections = new WorkerQuicConnections(control, () => _endpoints.Values.SelectMany(endpoint => endpoint.Readers).Distinct());
    }

    /// <summary>Raised after each update, with the problems by frontend and the ports that are bound.</summary>
    public event Action<IReadOnlyDictionary<string, string>, ImmutableHashSet<int>>? Updated;

    public WorkerQuicConnections Connections { get; }

    /// <summary>Takes over an endpoint of the previous program, after its workers.</summary>
    public void Adopt(HeldQuicEndpoint held)
    {
        var endpoint = Add(IPEndPoint.Parse(held.Endpoint), held.Sockets);
        foreach (var row in held.Rows)
        {
            if (_workers.All.FirstOrDefault(worker => worker.Generation == row.Generation) is { } reader)
                endpoint.Adopt(reader, row.Row);
        }
    }

    public ImmutableArray<HeldQuicEndpoint> Hold() => [.. _endpoints.Values.Select(endpoint => endpoint.Hold())];

    /// <summary>Call it after the frontends or the current worker have changed.</summary>
    public void Update()
    {
        // A new socket on one address would take the packets of a wildcard's open connections, so the wildcard serves that bind too.
        var bound = _endpoints.Where(each => each.Value.IsBound).Select(each => each.Key);
        var wanted = _configuration.QuicBinds.GroupBy(bind => bind.Endpoint.FindReceiver(bound) ?? bind.Endpoint)
            .ToDictionary(binds => binds.Key, binds => binds.First().Frontend);
        if (_isDisposed || (wanted.Count == 0 && _endpoints.Count == 0))
            return;

        foreach (var address in wanted.Keys.Except(_endpoints.Keys).ToList())
            Add(address, []);
        Dictionary<string, string> failures = [];
        foreach (var address in _endpoints.Keys)
        {
            var isWanted = wanted.TryGetValue(address, out var frontend);
            if (TryUpdate(address, isWanted ? _workers.Current : null) is { } reason && frontend is not null)
                failures.TryAdd(frontend, $"frontend {frontend} serves no HTTP/3 on UDP {ListenSockets.FormatEndpoint(address)}: {reason}");
        }

        // A worker of the previous program may still accept on the other endpoints.
        var isSettled = _workers.Old.All(worker => worker.IsRetired);
        _unused = isSettled ? [.. _endpoints.Keys.Except(wanted.Keys)] : [];
        Report(failures);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer?.Dispose();
        foreach (var endpoint in _endpoints.Values)
            endpoint.Dispose();
        _endpoints.Clear();
        _unused = [];
    }

    private QuicEndpoint Add(IPEndPoint address, ImmutableArray<int> sockets)
    {
        _timer ??= new Timer(_ => _control.Post(Poll), null, Interval, Timeout.InfiniteTimeSpan);
        Connections.MayExist = true;
        var group = new QuicSocketGroup(address, _options.Loops, sockets);
        return _endpoints[address] = new QuicEndpoint(address, QuicConnectionId.TagOf(_options.Node), group);
    }

    /// <returns>Null on success, otherwise the reason.</returns>
    private string? TryUpdate(IPEndPoint address, WorkerProcess? accepting)
    {
        var endpoint = _endpoints[address];
        // A closed port makes clients fall back sooner than one that nobody reads.
        if (!endpoint.IsBound && QuicLibraries.FindProblem() is { } problem)
            return problem;

        try
        {
            endpoint.Steer();
            if (accepting is not null)
                endpoint.Assign(accepting, endpoint.IsBound || _endpoints.Any(other => other.Key.Overlaps(address) && other.Value.IsBound));
            endpoint.Steer();
            return null;
        }
        catch (Exception error) when (error is ListenException or LinuxException)
        {
            return error.Message;
        }
    }

    private void Report(Dictionary<string, string> failures)
    {
        foreach (var failure in failures.Except(_failures))
            LogFailed(_logger, failure.Value);
        _failures = failures;
        Updated?.Invoke(failures, [.. _endpoints.Where(each => each.Value.IsBound).Select(each => each.Key.Port)]);
    }

    private void Poll()
    {
        if (_endpoints.Count == 0)
        {
            _timer?.Dispose();
            _timer = null;
            Connections.MayExist = false;
            return;
        }

        Update();
        _timer!.Change(Interval, Timeout.InfiniteTimeSpan);
        if (_unused is not { Count: > 0 } unused || _control.Silence.IsCompleted)
            return;
        _ = Connections.AskAsync().ContinueWith(
            counts => _control.Post(() => CloseIdle(unused, counts.Result.Select(count => count.Bind))), TaskScheduler.Default);
    }

    private void CloseIdle(HashSet<IPEndPoint> unused, IEnumerable<IPEndPoint> busy)
    {
        // After another update, an endpoint may have accepted connections that were not counted.
        if (unused != _unused)
            return;
        foreach (var address in unused.Except(busy))
        {
            _endpoints.Remove(address, out var endpoint);
            endpoint!.CloseInWorkers();
            endpoint.Dispose();
        }

        Report(_failures);
    }

    [LoggerMessage(LogLevel.Warning, "Clients use TCP, because {Failure}")]
    private static partial void LogFailed(ILogger logger, string failure);
}
