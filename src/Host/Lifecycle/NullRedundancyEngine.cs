using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Host.Lifecycle;

/// <summary>The no-op redundancy engine for a node without VIPs. It needs no privileges and no thread.</summary>
internal sealed class NullRedundancyEngine : IRedundancyEngine
{
    public RedundancyCounters Counters { get; } = new(0, 0, ImmutableSortedDictionary<string, long>.Empty, TimeSpan.Zero, 0);

    public void Open(VipSettings vip, byte priority) =>
        throw new InvalidOperationException($"{vip.Name}: this node was started without VIPs");

    public void SetPriority(string vip, byte priority, string cause)
    {
    }

    public void SetPauseTolerance(string interfaceName, TimeSpan tolerance)
    {
    }

    public void SetTrack(string track, TrackEffect effect, string detail)
    {
    }

    public void SuspectOwner(string vip)
    {
    }

    public void SuspectNode(IPAddress address)
    {
    }

    public void ExpectNodes(int others)
    {
    }

    public void Close(string vip, string cause)
    {
    }

    public IDisposable Subscribe(Action<VipTransition> observer, Action? present = null)
    {
        present?.Invoke();
        return this;
    }

    public IDisposable WatchNodes(Action<NodeLiveness> observer) => this;

    public void Dispose()
    {
    }
}
