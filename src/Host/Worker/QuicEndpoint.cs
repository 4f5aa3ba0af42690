using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Listening;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>The UDP sockets of an endpoint, and the worker that reads each row of them. Used by the control thread.</summary>
/// <param name="node">The node's tag in connection IDs.</param>
internal sealed class QuicEndpoint(IPEndPoint endpoint, uint node, QuicSocketGroup sockets) : IDisposable
{
    // The last one gets the new connections.
    private readonly OrderedDictionary<WorkerProcess, int> _rows = [];
    private int[] _steered = [];

    public IEnumerable<WorkerProcess> Readers => _rows.Keys;

    public bool IsBound => !sockets.Descriptors.IsEmpty;

    /// <summary>Records a row that a worker has had since before an upgrade.</summary>
    public void Adopt(WorkerProcess worker, int row) => _rows.Add(worker, row);

    /// <summary>Gives a worker a row unless it has one. It gets the new connections after the next <see cref="Steer"/>.</summary>
    /// <inheritdoc cref="QuicSocketGroup.OpenRow" path="/param"/>
    /// <exception cref="ListenException">The endpoint cannot be bound, or the worker has rejected the sockets.</exception>
    public void Assign(WorkerProcess worker, bool isOwn)
    {
        if (!_rows.Remove(worker, out var row))
        {
            row = Enumerable.Range(0, _rows.Count + 1).Except(_rows.Values).First();
            worker.Apply(new WorkerRequest.OpenQuicSockets(endpoint, node, row), sockets.OpenRow(row, isOwn).AsSpan());
        }

        _rows.Add(worker, row);
    }

    /// <summary>Frees the rows of ended workers, and updates the kernel's filter.</summary>
    /// <exception cref="LinuxException">The kernel has rejected the filter.</exception>
    public void Steer()
    {
        foreach (var ended in Readers.Where(worker => worker.Ended.IsCompleted).ToList())
            _rows.Remove(ended);

        // While there is no worker, datagrams wait in the row that the next one gets.
        int[] rows = [.. _rows.Values.DefaultIfEmpty(0)];
        if (!IsBound || rows.SequenceEqual(_steered))
            return;
        sockets.Steer(node, rows);
        _steered = rows;
    }

    public HeldQuicEndpoint Hold() =>
        new($"{endpoint}", sockets.Descriptors, [.. _rows.Select(row => new HeldQuicRow(row.Key.Generation, row.Value))]);

    /// <summary>Closes the workers' copies of the sockets, and any connections that remain.</summary>
    public void CloseInWorkers()
    {
        foreach (var reader in Readers)
            _ = reader.PostAsync(worker => worker.Send(new WorkerRequest.CloseQuicSockets(endpoint)));
    }

    public void Dispose() => sockets.Dispose();
}
