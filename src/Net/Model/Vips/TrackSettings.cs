using HaActors.Net.Model.Checks;

namespace HaActors.Net.Model.Vips;

/// <summary>
/// A <c>ha.track</c> entry: a local resource that VIPs depend on in addition to their interface. Names and semantics follow keepalived's
/// vrrp_script, track_interface, vrrp_track_process and track_file.
/// </summary>
/// <param name="Name">The entry's key, by which VIPs reference it.</param>
/// <param name="Interval">
/// The time between probes, from start to start, 10 ms-1 h. Interfaces are checked on kernel notifications instead.
/// </param>
/// <param name="Rise">Consecutive successes after which a failed track passes, 1-100; scripts and processes only.</param>
/// <param name="Fall">Consecutive failures after which it fails, 1-100; scripts and processes only.</param>
/// <param name="Weight">
/// -253 to 253. With 0 a failure removes the VIPs from this node; otherwise it lowers the priority by this amount. For a file, the factor
/// applied to its number.
/// </param>
/// <param name="Reverse">Swaps success and failure, and negates a file's number.</param>
/// <param name="InitFail">The track starts as failed until it has passed rise times. If false, the first probe sets its state.</param>
public sealed record TrackSettings(
    string Name, TrackTarget Target, TimeSpan Interval, int Rise, int Fall, int Weight, bool Reverse, bool InitFail)
{
    /// <summary>True if a failure means planned work, so that the node keeps its connections when the VIPs leave.</summary>
    public bool IsMaintenance { get; init; }
}

/// <summary>The resource that a track monitors.</summary>
public abstract record TrackTarget;

/// <summary>Tracks the link state (carrier) of an interface, which need not have a VIP. A missing interface counts as down.</summary>
public sealed record InterfaceTarget(string Interface) : TrackTarget;

/// <summary>A program whose exit code 0 means healthy.</summary>
/// <param name="Timeout">A longer run is a failure, 10 ms-1 h.</param>
public sealed record ScriptTarget(ProgramProbeSettings Program, TimeSpan Timeout) : TrackTarget;

/// <summary>The required number of processes with a given name.</summary>
/// <param name="Process">As in the Name line of proc(5)'s status, which Linux truncates to 15 characters.</param>
/// <param name="Quorum">The minimum, 0-1000000.</param>
/// <param name="QuorumMax">The maximum, 0-1000000.</param>
public sealed record ProcessTarget(string Process, int Quorum, int QuorumMax) : TrackTarget;

/// <summary>An integer in a file. Both 0 and a missing file mean healthy.</summary>
public sealed record FileTarget(string Path) : TrackTarget;
