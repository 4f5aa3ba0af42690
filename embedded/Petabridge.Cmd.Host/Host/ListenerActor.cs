using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using HaActors.PbmProtocol;

namespace Petabridge.Cmd.Host;

/// <summary>
/// One for each PetabridgeCmd that was started. Owns its socket and a ConnectionActor for each client. Nobody keeps others out by being silent:
/// when all places are taken, whoever has waited longest without a request gives way.
/// </summary>
internal sealed class ListenerActor : ReceiveActor, IWithTimers
{
    /// <summary>Clients at a time. Chosen: people and scripts of one site; each costs a socket and a few actors.</summary>
    private const int ConnectionLimit = 32;

    /// <summary>After a failed accept, for one because descriptors have run out.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Between two log lines about clients that were turned away; they come as fast as somebody likes.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private readonly Socket _socket;
    private readonly IReadOnlyDictionary<string, CommandPaletteHandler> _handlers;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>Clients that have asked for nothing, or have had their answer, those of the longest wait first.</summary>
    private readonly List<IActorRef> _waiting = [];
    private long? _reported;
    private int _turnedAway;

    public ListenerActor(Socket socket, IReadOnlyDictionary<string, CommandPaletteHandler> handlers)
    {
        (_socket, _handlers) = (socket, handlers);
        Receive<Accepted>(accepted =>
        {
            Accept();
            Serve(accepted.Socket);
        });
        Receive<ConnectionActor.Busy>(_ => _waiting.Remove(Sender));
        Receive<ConnectionActor.Idle>(_ => _waiting.Add(Sender));
        Receive<Terminated>(ended => _waiting.Remove(ended.ActorRef));
        Receive<AcceptFailed>(failed =>
        {
            _log.Warning("a client could not be accepted: {0}", failed.Reason);
            Timers.StartSingleTimer(nameof(AcceptNext), AcceptNext.Instance, RetryDelay);
        });
        Receive<AcceptNext>(_ => Accept());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(Socket socket, IReadOnlyDictionary<string, CommandPaletteHandler> handlers) =>
        Akka.Actor.Props.Create(() => new ListenerActor(socket, handlers));

    protected override void PreStart() => Accept();

    /// <summary>The socket outlives a restart; only the end of the system closes it.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
    }

    protected override void PostStop() => _socket.Dispose();

    /// <summary>A connection that fails is over; it is never tried again.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    private void Accept() => _socket.AcceptAsync().PipeTo(
        Self,
        success: socket => new Accepted(socket),
        failure: e => new AcceptFailed(e.Message));

    private void Serve(Socket client)
    {
        if (Context.GetChildren().Count() < ConnectionLimit || SendAway())
        {
            _waiting.Add(Context.Watch(Context.ActorOf(ConnectionActor.Props(client, _handlers))));
            return;
        }

        ReportTurnedAway();
        _ = TurnAwayAsync(client);
    }

    /// <summary>Ends the connection of whoever has waited longest for nothing. False: nobody does.</summary>
    private bool SendAway()
    {
        if (_waiting.FirstOrDefault() is not { } idler)
            return false;
        _waiting.Remove(idler);
        Context.Stop(idler);
        return true;
    }

    private void ReportTurnedAway()
    {
        _turnedAway++;
        if (_reported is { } last && TimeProvider.System.GetElapsedTime(last) < ReportInterval)
            return;
        _log.Warning("clients turned away since the last report: {0}; {1} are connected", _turnedAway, ConnectionLimit);
        (_reported, _turnedAway) = (TimeProvider.System.GetTimestamp(), 0);
    }

    private static async Task TurnAwayAsync(Socket socket)
    {
        using var stream = new FrameStream(socket);
        using var limit = new CancellationTokenSource(RetryDelay);
        try
        {
            await stream.WriteAsync(new Answer($"the node serves {ConnectionLimit} clients already; try again later", Final: true, AnswerKind.Failed), limit.Token).ConfigureAwait(false);
            // Closing with the request unread would reset the connection and lose the answer.
            await stream.ReadAsync(FrameStream.RequestLimit, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException)
        {
            // The client has gone; it is turned away all the same.
        }
    }

    private sealed record Accepted(Socket Socket) : INoSerializationVerificationNeeded;

    private sealed record AcceptFailed(string Reason) : INoSerializationVerificationNeeded;

    private sealed class AcceptNext : INoSerializationVerificationNeeded
    {
        public static readonly AcceptNext Instance = new();
    }
}
