using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http2;

namespace HaActors.Proxy.Http2;

/// <summary>Passes HTTP/2 protocol violations from the event loops to the thread that reads the data plane's counters.</summary>
internal sealed class ViolationLog
{
    // The limit on violations queued between two calls of Read, which are about a second apart. The log needs only an example of each kind.
    private const int MaxPending = 256;

    private readonly ConcurrentQueue<Entry> _pending = [];
    private readonly Dictionary<(bool IsServer, string Name, Http2Violation Violation), ViolationReport> _reports = [];

    /// <summary>Called by any loop.</summary>
    public void Add(bool isServer, string name, Http2Violation violation, in SocketName peer, FrameHeader? frame)
    {
        if (_pending.Count < MaxPending)
            _pending.Enqueue(new Entry(isServer, name, violation, peer, frame));
    }

    /// <summary>Called by one thread at a time.</summary>
    public ImmutableArray<ViolationReport> Read()
    {
        for (var i = 0; i < MaxPending && _pending.TryDequeue(out var entry); i++)
        {
            var (isServer, name, violation, peer, frame) = entry;
            var count = _reports.GetValueOrDefault((isServer, name, violation))?.Count ?? 0;
            _reports[(isServer, name, violation)] =
                new ViolationReport(isServer, name, violation.Description, peer.ToEndPoint(), violation.Error, frame, count + 1);
        }

        return [.. _reports.Values];
    }

    private readonly record struct Entry(bool IsServer, string Name, Http2Violation Violation, SocketName Peer, FrameHeader? Frame);
}
