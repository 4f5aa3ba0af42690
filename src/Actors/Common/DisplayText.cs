using System.Globalization;
using Akka.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Common;

/// <summary>Formats states and times for operators in one place, so that logs, tables and messages agree.</summary>
public static class DisplayText
{
    public static string Format(VipState state) => state switch
    {
        VipState.Initialize => "initialize",
        VipState.Backup => "backup",
        VipState.Master => "master",
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "no such VIP state"),
    };

    /// <summary>Formats a server's operational state, including a pending rise or fall (HAProxy's "UP 1/3" and "DOWN 1/2").</summary>
    public static string Format(HealthState state) => state switch
    {
        HealthState.Starting => "starting",
        HealthState.Up => "up",
        HealthState.GoingDown => "going-down",
        HealthState.Down => "down",
        HealthState.GoingUp => "going-up",
        HealthState.Draining => "draining",
        HealthState.Standby => "standby",
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "no such server state"),
    };

    /// <summary>Describes a track's effect on this node.</summary>
    public static string Format(TrackState state) => state switch
    {
        { IsPending: true } => "pending",
        { Effect.IsFault: true } => "fault",
        { Effect.Priority: 0 } => "passed",
        _ => $"priority {state.Effect.Priority:+0;-0}",
    };

    /// <summary>Describes the external owner of a VIP.</summary>
    public static string Format(ClusterMessages.ForeignVip vip) =>
        $"not a node of this cluster; its adverts: {vip.Protocol}, priority {vip.Priority}";

    public static string Format(RedundancyProtocol protocol) => protocol.ToString().ToLowerInvariant();

    public static string Format(SessionPhase phase) => phase == SessionPhase.Response ? "answer" : phase.ToString().ToLowerInvariant();

    /// <summary>Parses the output of <see cref="Format(HealthState)"/>. Returns null for unknown text.</summary>
    public static HealthState? ParseHealthState(string text) => text switch
    {
        "starting" => HealthState.Starting,
        "up" => HealthState.Up,
        "going-down" => HealthState.GoingDown,
        "down" => HealthState.Down,
        "going-up" => HealthState.GoingUp,
        "draining" => HealthState.Draining,
        "standby" => HealthState.Standby,
        _ => null,
    };

    /// <summary>
    /// Formats a probe result as its check code and detail text, or as the detail text alone if the result is not from a local probe.
    /// </summary>
    public static string Format(ProbeResult result) =>
        result.Code == ProbeCode.Unknown ? result.Detail : $"{result.Code} {result.Detail}".TrimEnd();

    public static string Format(MemberStatus status) => status.ToString().ToLowerInvariant();

    /// <summary>Describes the timing of a VIP transition in milliseconds. Empty if not measured.</summary>
    /// <param name="detect">The time since the last sign of life from a lost Master; null if none was lost.</param>
    public static string Format(StepTiming? timing, TimeSpan? detect) => timing is null ? "" : string.Create(
        CultureInfo.InvariantCulture,
        $"{(detect is { } lost ? $"detected in {lost.TotalMilliseconds:0.0} ms, " : "")}decided in {timing.Decide.TotalMilliseconds:0.0}, "
        + $"announced in {timing.Announce.TotalMilliseconds:0.0} ms");

    /// <summary>ISO 8601 in UTC, to the millisecond.</summary>
    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
