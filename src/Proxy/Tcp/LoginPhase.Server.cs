using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Login;

namespace HaActors.Proxy.Tcp;

/// <summary>The stages from the client's login to the server's reply.</summary>
internal sealed partial class LoginPhase
{
    private LoginProgress? Route()
    {
        // The servers of the active configuration apply, because the placement refers to those.
        var frontend = session.Frontend.Runtime.Latest ?? session.Frontend;
        if (frontend.Settings.Login?.Protocol != _machines!.Protocol)
        {
            Abandon();
            return End(SessionOutcome.Killed);
        }

        exchange.Backend = frontend.Backend;
        var route = Loop.Backends.Users.Route(frontend.Backend, _machines.Credentials.User, out var server);
        if (route == UserRoute.Wait && Loop.Now < _stageDeadline)
            return LoginProgress.Pending;
        if (route != UserRoute.Server)
            return Fail(UserRouter.GetOutcome(route));
        _user.TrySet(_machines.Credentials.User);
        Enter(Stage.Connecting, LoginLimits.ServerMilliseconds);
        exchange.AcquireServer(0, bound: server);
        return null;
    }

    private LoginProgress? AwaitConnection()
    {
        if (exchange.Failure is { } failure)
            return Fail(failure);
        if (exchange.State != ExchangeState.Open)
            return Loop.Now < _stageDeadline ? LoginProgress.Pending : Fail(SessionOutcome.ConnectTimeout);
        if (session.Frontend.Format.NeedsSource)
            exchange.RecordSource();
        // The last packet of the TCP handshake waits for data, and the server sends first.
        if (exchange.Server!.Settings!.SendProxy == ProxyHeader.None)
            exchange.Connection!.QuickAck();
        _machines!.Server.Begin();
        _stage = Stage.Server;
        return null;
    }

    private LoginProgress? ReadServer()
    {
        var server = exchange.Connection!;
        if (!server.Readable)
            return Loop.Now < _stageDeadline ? LoginProgress.Pending : Fail(SessionOutcome.ServerTimeout);
        var received = _fromServer.Receive(server);
        if (received < 0 && Connection.WouldBlock())
            return null;
        if (received <= 0)
            return Fail(SessionOutcome.ServerReset);

        var login = _machines!.Server;
        var request = new HeadWriter(Output);
        var step = login.Read(_fromServer.Content, ref request);
        var isSent = request.Length == 0 || server.Send(request.Written) == request.Length;
        request.WrittenFrom(0).Clear();
        if (step == ServerStep.Failed || !isSent)
            return Fail(isSent ? SessionOutcome.BadResponse : SessionOutcome.ServerReset);
        if (step == ServerStep.NeedsInput)
        {
            // The server may hold the rest of its reply back until this part is acknowledged (Nagle's algorithm).
            if (request.Length == 0)
                server.QuickAck();
            return null;
        }

        exchange.Server!.RecordSuccess();
        if (step == ServerStep.Refused)
            return AwaitNextLogin(_fromServer.Content[login.ReplyStart..login.ReplyEnd]);
        _fromServer.Remove(login.ReplyStart);
        _stage = Stage.Accepted;
        return LoginProgress.Accepted;
    }

    private LoginProgress? Fail(SessionOutcome failure)
    {
        _failure = failure;
        var reply = new HeadWriter(Output);
        _machines!.Client.WriteTemporaryFailure(ref reply);
        return AwaitNextLogin(reply.Written);
    }

    private LoginProgress? AwaitNextLogin(ReadOnlySpan<byte> reply)
    {
        var isSent = TrySendToClient(reply);
        _stage = Stage.Client;
        _user.Clear();
        _machines!.Credentials.Clear();
        _fromServer.Release();
        exchange.Disconnect(abort: _failure is not null);
        exchange.Release();
        session.Frontend.Pending.Add(session);
        return isSent ? null : End(SessionOutcome.ClientReset);
    }
}
