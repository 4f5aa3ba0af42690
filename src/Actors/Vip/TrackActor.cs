using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Vip;

/// <summary>
/// Logs the states of this node's tracks and sends them to its parent, for the node report and for operators. The redundancy engine
/// receives the states directly, not through this actor. One per node, created by the guardian. Stopping it leaves the tracks running.
/// </summary>
internal sealed class TrackActor : ReceiveActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ITrackMonitor _board;
    private readonly Dictionary<string, TrackState> _states = [];
    private IDisposable? _subscription;

    public TrackActor(ITrackMonitor board)
    {
        _board = board;
        Receive<TrackMessages.TrackChanged>(OnTrackChanged);
        Receive<SettingsChanged>(changed => _states.Retain(changed.NextTracks));
    }

    public static Props Props(ITrackMonitor board) => Akka.Actor.Props.Create(() => new TrackActor(board));

    protected override void PreStart()
    {
        var self = Self;
        _subscription = _board.Subscribe(state => self.Tell(new TrackMessages.TrackChanged(state)));
    }

    protected override void PostStop() => _subscription?.Dispose();

    private void OnTrackChanged(TrackMessages.TrackChanged changed)
    {
        var (state, before) = (changed.State, _states.GetValueOrDefault(changed.State.Name));
        _states[state.Name] = state;
        if (!state.IsPending && (before is null || before.IsPending || before.Effect != state.Effect))
            _log.Info("track {0}: {1}: {2}", state.Name, DisplayText.Format(state), state.Detail);

        Context.Parent.Tell(changed);
    }
}
