using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>
/// The frontends that the proxy should serve. The node owns their listening sockets, so clients wait in the accept queues while there is no
/// worker. A method applies its change to the given worker too, unless that is null or has ended. Used by the control thread.
/// </summary>
internal sealed class FrontendState(int loops, ImmutableArray<HeldListener> inherited) : IDisposable
{
    private readonly BindTable _binds = new();
    private readonly Dictionary<string, (FrontendSettings Settings, FileSnapshot Files)> _frontends = [];
    private readonly Dictionary<IPEndPoint, ImmutableArray<int>> _inherited =
        inherited.ToDictionary(listener => IPEndPoint.Parse(listener.Endpoint), listener => listener.Sockets);

    public ImmutableHashSet<int> Ports => _binds.Ports;

    /// <summary>The names of the frontends that listen.</summary>
    public IEnumerable<string> Open => _binds.All.Select(bind => bind.Frontend);

    /// <inheritdoc cref="Net.Traffic.IDataPlane.OpenFrontend"/>
    public void OpenFrontend(FrontendSettings frontend, WorkerProcess? worker)
    {
        var files = SettingsFiles.Read(frontend);
        var opened = _binds.OpenMissing(frontend, OpenSockets);
        try
        {
            Apply(worker, frontend, files, opened);
        }
        catch
        {
            Close(opened);
            throw;
        }

        _frontends[frontend.Name] = (frontend, files);
        _binds.Assign(frontend, opened);
        Close(_binds.RemoveUnconfigured());
    }

    public void CloseFrontend(string frontend, WorkerProcess? worker)
    {
        // The worker closes a socket last, right after it has emptied the queue.
        Close(_binds.Remove(bind => bind.Frontend == frontend));
        _frontends.Remove(frontend);
        worker?.Send(new WorkerRequest.CloseFrontend(frontend));
    }

    public void SetHolding(bool isHolding, WorkerProcess? worker)
    {
        _binds.IsHolding = isHolding;
        Close(_binds.RemoveUnconfigured());
        worker?.Send(new WorkerRequest.SetHolding(isHolding));
    }

    /// <summary>Brings a new worker to the same state, including the endpoints that are only held.</summary>
    public void Replay(WorkerProcess worker)
    {
        worker.Send(new WorkerRequest.SetHolding(_binds.IsHolding));
        foreach (var binds in _binds.ByFrontend)
        {
            var (settings, files) = _frontends[binds.Key];
            var owned = binds.Select(bind => bind.Endpoint).ToImmutableArray();
            Apply(worker, settings with { Binds = owned }, files, [.. binds]);
            if (!owned.All(settings.Binds.Contains))
                Apply(worker, settings with { Binds = [.. owned.Intersect(settings.Binds)] }, files, []);
        }
    }

    /// <summary>Closes the node's copies of the inherited sockets. Those that a frontend has taken stay open.</summary>
    public void CloseInherited()
    {
        FileDescriptor.CloseAll(_inherited.Values.SelectMany(sockets => sockets));
        _inherited.Clear();
    }

    public ImmutableArray<HeldListener> Hold() =>
    [
        .. _binds.All.Select(bind => new HeldListener($"{bind.Endpoint}", bind.Sockets))
            .Concat(_inherited.Select(each => new HeldListener($"{each.Key}", each.Value))).DistinctBy(listener => listener.Endpoint),
    ];

    public void Dispose()
    {
        CloseInherited();
        Close(_binds.Remove(_ => true));
    }

    private static void Apply(WorkerProcess? worker, FrontendSettings frontend, FileSnapshot files, List<Bind> opened) => worker?.Apply(
        new WorkerRequest.OpenFrontend(frontend, files, [.. opened.Select(bind => bind.Endpoint)]),
        [.. opened.SelectMany(bind => bind.Sockets)]);

    private static void Close(List<Bind> binds) => FileDescriptor.CloseAll(binds.SelectMany(bind => bind.Sockets));

    private ImmutableArray<int> OpenSockets(FrontendSettings frontend, IPEndPoint endpoint, bool isOwn) =>
        _inherited.TryGetValue(endpoint, out var sockets)
            ? [.. sockets.Select(socket => FileDescriptor.Duplicate(socket, 0))]
            : ListenSockets.Open(frontend, endpoint, loops, isOwn || _inherited.Keys.Any(endpoint.Overlaps));
}
