using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using HaActors.Net.Link;
using HaActors.Net.Status;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The inputs of a <see cref="RedundancyLoop"/> that differ between a machine and a simulation.</summary>
internal sealed record LoopEnvironment
{
    /// <summary>The cluster name. Heartbeats of other clusters are ignored.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>See <see cref="RedundancyOptions.Traits"/>.</summary>
    public ImmutableArray<string> Traits { get; init; } = [];

    /// <summary>The monotonic clock. It must have the frequency of the system's clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Identifies this run of the process in its heartbeats.</summary>
    public ulong Incarnation { get; init; } = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Requests a call of <see cref="RedundancyLoop.ProcessPending"/>. Called on any thread; must not block.</summary>
    public Action Wake { get; init; } = () => { };

    /// <summary>Queries the current state of an interface.</summary>
    public Func<string, InterfaceInfo?> FindInterface { get; init; } = InterfaceInfo.Find;

    /// <summary>See <see cref="RedundancyOptions.NodeEnded"/>.</summary>
    public Action<ImmutableArray<IPAddress>> NodeEnded { get; init; } = _ => { };

    /// <summary>See <see cref="RedundancyOptions.Served"/>.</summary>
    public ServedVips? Served { get; init; }

    /// <summary>Receives what the loop observes; null if not needed.</summary>
    public SegmentMonitor? Wire { get; init; }
}
