using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Listening;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// The listening sockets. The node owns them, so clients wait in the accept queues while there is no worker. Used by the control thread.
/// </summary>
internal sealed partial class ListenerState(int loops, ImmutableArray<HeldListener> inherited, ILogger logger) : IDisposable
{
    private readonly Dictionary<IPEndPoint, ImmutableArray<int>> _inherited =
        inherited.ToDictionary(listener => IPEndPoint.Parse(listener.Endpoint), listener => listener.Sockets);

    // The optional endpoints that are in use elsewhere. Each is logged once.
    private readonly HashSet<IPEndPoint> _skipped = [];

    public BindTable Binds { get; } = new();

    /// <inheritdoc cref="BindTable.Plan"/>
    public BindPlan Plan(ProxyConfiguration configuration) => Binds.Plan(
        from frontend in configuration.Listening()
        select frontend with { Binds = frontend.Binds.RemoveRange(frontend.OptionalBinds.Where(bind => !CanOpen(frontend, bind))) },
        OpenSockets);

    /// <summary>Sends the planned endpoints and their new sockets to the worker, and records them.</summary>
    /// <exception cref="ListenException">The worker has rejected them. The new sockets are closed.</exception>
    public void Assign(BindPlan plan, Action<ImmutableArray<FrontendEndpoint>, int[]> send)
    {
        try
        {
            send(Describe(plan.Binds, plan.Opened.ToHashSet().Contains), [.. plan.Opened.SelectMany(bind => bind.Sockets)]);
            Binds.Assign(plan.Binds);
        }
        catch (ListenException)
        {
            BindTable.Close(plan.Opened);
            throw;
        }
    }

    /// <summary>Closes all other endpoints. The worker closes a socket last, right after it has emptied the queue.</summary>
    public void Retain(List<Bind> binds, WorkerProcess? worker)
    {
        BindTable.Close(Binds.Replace(binds));
        worker?.Send(new WorkerRequest.Listen(Describe(binds, _ => false)));
    }

    /// <summary>Makes a new worker accept clients.</summary>
    public void Replay(WorkerProcess worker) =>
        worker.Apply(new WorkerRequest.Listen(Describe(Binds.All, _ => true)), [.. Binds.All.SelectMany(bind => bind.Sockets)]);

    /// <summary>Closes the node's copies of the inherited sockets. Those that a frontend has taken stay open.</summary>
    public void CloseInherited()
    {
        if (_inherited.Count > 0)
            ListenSockets.SetOwner([.. Binds.All, .. _inherited.Select(each => new Bind("", each.Key, each.Value))], ListenerAccount.For);
        FileDescriptor.CloseAll(_inherited.Values.SelectMany(sockets => sockets));
        _inherited.Clear();
    }

    public ImmutableArray<HeldListener> Hold() =>
    [
        .. Binds.All.Select(bind => new HeldListener($"{bind.Endpoint}", bind.Sockets))
            .Concat(_inherited.Select(each => new HeldListener($"{each.Key}", each.Value))).DistinctBy(listener => listener.Endpoint),
    ];

    public void Dispose()
    {
        CloseInherited();
        Retain([], worker: null);
    }

    private static ImmutableArray<FrontendEndpoint> Describe(IEnumerable<Bind> binds, Func<Bind, bool> isNew) =>
        [.. binds.Select(bind => new FrontendEndpoint(bind.Frontend, bind.Endpoint, isNew(bind)))];

    private bool CanOpen(FrontendSettings frontend, IPEndPoint endpoint)
    {
        if (Binds.OnPort(endpoint.Port).Select(bind => bind.Endpoint).Concat(_inherited.Keys).Any(endpoint.Overlaps)
            || ListenSockets.FindBindError(endpoint) is not { } reason)
        {
            _skipped.Remove(endpoint);
            return true;
        }

        if (_skipped.Add(endpoint))
            LogSkipped(logger, frontend.Name, endpoint, reason);
        return false;
    }

    [LoggerMessage(LogLevel.Warning, "Frontend {Frontend} does without {Endpoint}: {Reason}. Set its bind to choose the endpoints.")]
    private static partial void LogSkipped(ILogger logger, string frontend, IPEndPoint endpoint, string reason);

    private ImmutableArray<int> OpenSockets(FrontendSettings frontend, IPEndPoint endpoint, bool isOwn) =>
        _inherited.TryGetValue(endpoint, out var sockets)
            ? [.. sockets.Select(socket => FileDescriptor.Duplicate(socket, 0))]
            : ListenSockets.Open(
                frontend, endpoint, loops, isOwn || _inherited.Keys.Any(endpoint.Overlaps), ListenerAccount.For(endpoint),
                FindSibling(endpoint));

    private int? FindSibling(IPEndPoint endpoint) =>
        Binds.OnPort(endpoint.Port).SelectMany(bind => bind.Sockets)
            .Concat(_inherited.Where(each => each.Key.Port == endpoint.Port).SelectMany(each => each.Value)).Cast<int?>().FirstOrDefault();
}
