using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using HaActors.PbmProtocol;

namespace Petabridge.Cmd.Host;

/// <summary>
/// Serves one client. Owns the connection and a handler actor for each palette that the client uses, and is the Sender of every command.
/// Stops when the client disconnects, violates the protocol, stays idle or stops reading.
/// </summary>
internal sealed class ConnectionActor : ReceiveActor
{
    /// <summary>pbm sends its request immediately, so this affects only idle clients.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The limit on queued messages. A client that is this far behind has stopped reading.</summary>
    private const int MaxBacklog = 4000;

    private readonly FrameStream _stream;
    private readonly ClientEndpoints _endpoints;
    private readonly IReadOnlyDictionary<string, CommandPaletteHandler> _handlers;
    private readonly PaletteHelp[] _help;
    private readonly Queue<WireMessage> _backlog = [];
    private readonly CancellationTokenSource _stopped = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private bool _writing;

    // Waiting: a request is run and leads to Running. Running: the final response leads to Waiting, a request is a protocol violation, and
    // there is no idle timeout. In both states a completed write starts the next one, and a disconnect or protocol violation stops the
    // actor.
    public ConnectionActor(Socket socket, IReadOnlyDictionary<string, CommandPaletteHandler> handlers)
    {
        _stream = new FrameStream(socket);
        _endpoints = new((IPEndPoint)socket.RemoteEndPoint!, (IPEndPoint)socket.LocalEndPoint!);
        _handlers = handlers;
        _help = [.. handlers.Values.Select(handler => handler.Palette.Help)];
        Waiting();
    }

    public static Props Props(Socket socket, IReadOnlyDictionary<string, CommandPaletteHandler> handlers) =>
        Akka.Actor.Props.Create(() => new ConnectionActor(socket, handlers));

    protected override void PreStart() => ReadNext();

    protected override void PostStop()
    {
        _stopped.Cancel();
        _stream.Dispose();
        _stopped.Dispose();
    }

    private void Waiting()
    {
        Context.SetReceiveTimeout(IdleTimeout);
        Receive<Request>(request => request.Message is GetPalettes, _ => SendPalettes());
        Receive<Request>(
            request => request.Message is RunCommand run && !run.Arguments.Contains(null!), request => Run((RunCommand)request.Message));
        Receive<Request>(request => Disconnect($"sent an invalid {request.Message.GetType().Name} as a request"));
        Receive<CommandResponse>(_ => { });
        ReceiveInAnyState();
    }

    private void Running()
    {
        Context.SetReceiveTimeout(null);
        Receive<Request>(_ => Disconnect("sent a request before the last one was answered"));
        Receive<CommandResponse>(Relay);
        Receive<Terminated>(_ => SendResponse("the command's handler stopped", final: true, AnswerKind.Failed));
        ReceiveInAnyState();
    }

    private void ReceiveInAnyState()
    {
        Receive<Written>(_ =>
        {
            _writing = false;
            WriteNext();
        });
        Receive<ConnectionLost>(broken => Disconnect(broken.Reason));
        Receive<ReceiveTimeout>(_ => Disconnect("asked for nothing"));
        Receive<Terminated>(_ => { });
    }

    private void SendPalettes()
    {
        ReadNext();
        Write(new Palettes(_help));
    }

    private void Run(RunCommand run)
    {
        ReadNext();
        Become(Running);
        Context.Parent.Tell(Busy.Instance);
        if (CommandSyntax.Validate(_help, run) is { } fault)
        {
            SendResponse(fault, final: true, AnswerKind.Usage);
            return;
        }

        var name = Uri.EscapeDataString(run.Palette);
        var actor = Context.Child(name);
        if (actor.IsNobody())
        {
            actor = Context.Watch(Context.ActorOf(_handlers[run.Palette].HandlerProps, name));
            actor.Tell(_endpoints);
        }

        actor.Tell(new Command(run));
    }

    private void Relay(CommandResponse response) =>
        SendResponse(response.Msg, response.Final, response is ErroredCommandResponse ? AnswerKind.Failed : AnswerKind.Output);

    private void SendResponse(string text, bool final, AnswerKind kind)
    {
        Write(new Answer(text, final, kind));
        if (!final)
            return;
        Become(Waiting);
        Context.Parent.Tell(Idle.Instance);
    }

    private void Write(WireMessage message)
    {
        _backlog.Enqueue(message);
        if (_backlog.Count > MaxBacklog)
            Disconnect("is not reading the response");
        else
            WriteNext();
    }

    private void WriteNext()
    {
        if (_writing || !_backlog.TryDequeue(out var message))
            return;
        _writing = true;
        _stream.WriteAsync(message, _stopped.Token)
            .PipeTo(Self, success: () => Written.Instance, failure: e => new ConnectionLost(e.Message));
    }

    private void ReadNext() => _stream.ReadAsync(FrameStream.MaxRequestBytes, _stopped.Token).PipeTo(
        Self,
        success: message => message == null ? new ConnectionLost(null) : new Request(message),
        failure: e => new ConnectionLost(e.Message));

    /// <param name="reason">Null if the client closed the connection normally.</param>
    private void Disconnect(string? reason)
    {
        if (reason != null)
            _log.Debug("a client was disconnected: {0}", reason);
        Context.Stop(Self);
    }

    /// <summary>Sent to the listener when a command starts.</summary>
    internal sealed class Busy : INoSerializationVerificationNeeded
    {
        public static readonly Busy Instance = new();
    }

    /// <summary>Sent to the listener when a command has finished and no other is pending.</summary>
    internal sealed class Idle : INoSerializationVerificationNeeded
    {
        public static readonly Idle Instance = new();
    }

    private sealed record Request(WireMessage Message) : INoSerializationVerificationNeeded;

    private sealed record ConnectionLost(string? Reason) : INoSerializationVerificationNeeded;

    private sealed class Written : INoSerializationVerificationNeeded
    {
        public static readonly Written Instance = new();
    }
}
