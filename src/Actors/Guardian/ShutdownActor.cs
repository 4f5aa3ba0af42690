using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Guardian;

/// <summary>
/// Runs a graceful stop: releases the addresses, closes the listeners, then drains. The addresses go first because a client is refused
/// if an address still points to a node without listeners. One per node, created by the guardian.
/// </summary>
internal sealed class ShutdownActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ActiveSettings _settings;
    private readonly NodeTimings _timings;
    private readonly PlannedMoves _moves;
    private ClusterSnapshot? _snapshot;
    private IActorRef? _requester;
    private TimeSpan _drainTimeout;
    private int? _vipsReleased;
    private long? _sessionsKilled;
    private bool _keptConnectionsEnded;

    public ShutdownActor(ActiveSettings settings, PlannedMoves moves, NodeTimings timings)
    {
        (_settings, _moves, _timings) = (settings, moves, timings);

        Receive<GuardianMessages.StopGracefully>(ReleaseVips);
        Receive<VipMessages.VipsReleased>(released => OnReleased(released.Count));
        Receive<ReleaseTimedOut>(_ => OnReleased(0));
        Receive<ClusterSnapshot>(snapshot => _snapshot = snapshot);
        Receive<CloseListeners>(_ => DrainAfterProviders());
        Receive<TrafficMessages.SessionsDrained>(drained => OnDrained(drained.Killed, _keptConnectionsEnded));
        Receive<HandoverMessages.KeptConnectionsDrained>(_ => OnDrained(_sessionsKilled, keptConnectionsEnded: true));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ActiveSettings settings, PlannedMoves moves, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new ShutdownActor(settings, moves, timings));

    private void ReleaseVips(GuardianMessages.StopGracefully stop)
    {
        if (_requester is not null)
            return;

        _log.Info("Stopping: releasing addresses, then draining for at most {0}", stop.DrainLimit);
        (_requester, _drainTimeout) = (Sender, stop.DrainLimit);
        Context.Parent.Tell(GossipMessages.NodeStopping.Instance);
        Context.Parent.Tell(new VipMessages.ReleaseVips("shutdown"));
        Timers.StartSingleTimer(nameof(ReleaseTimedOut), ReleaseTimedOut.Instance, _timings.ReleaseTimeout);
    }

    private void OnReleased(int vips)
    {
        if (_vipsReleased is not null)
            return;

        _vipsReleased = vips;
        Timers.Cancel(nameof(ReleaseTimedOut));
        var grace = _settings.Current.Vips.Any(vip => vip.Spread != VipSpread.None) ? _timings.SpreadGrace
            : vips == 0 ? TimeSpan.Zero
            : _timings.AcceptGrace;
        Timers.StartSingleTimer(nameof(CloseListeners), CloseListeners.Instance, grace);
    }

    /// <summary>New clients arrive here until the providers have switched. The wait counts against the drain timeout.</summary>
    private void DrainAfterProviders()
    {
        var settings = _settings.Current;
        var isSwitching = settings.Vips.Where(vip => vip.Provider is not null && _moves.Kept.Contains(vip.Name))
            .Any(vip => _snapshot is null || PlannedMoves.IsSwitching(_snapshot, vip.Name, settings.Node.Name));
        if (!isSwitching || _drainTimeout <= _timings.AcceptGrace)
        {
            Drain();
            return;
        }

        _drainTimeout -= _timings.AcceptGrace;
        Timers.StartSingleTimer(nameof(CloseListeners), CloseListeners.Instance, _timings.AcceptGrace);
    }

    private void Drain()
    {
        Context.Parent.Tell(TrafficMessages.StopAccepting.Instance);
        Context.Parent.Tell(new TrafficMessages.DrainSessions(_drainTimeout));
        Context.Parent.Tell(new HandoverMessages.DrainKeptConnections(_drainTimeout));
    }

    private void OnDrained(long? sessionsKilled, bool keptConnectionsEnded)
    {
        (_sessionsKilled, _keptConnectionsEnded) = (sessionsKilled, keptConnectionsEnded);
        if (sessionsKilled is not { } killed || !keptConnectionsEnded)
            return;

        _log.Info("Stopped: {0} VIPs released, {1} sessions ended", _vipsReleased, killed);
        _requester?.Tell(new GuardianMessages.StoppedGracefully(_vipsReleased ?? 0, killed));
    }

    private sealed class CloseListeners : INodeMessage
    {
        public static readonly CloseListeners Instance = new();
    }

    private sealed class ReleaseTimedOut : INodeMessage
    {
        public static readonly ReleaseTimedOut Instance = new();
    }
}
