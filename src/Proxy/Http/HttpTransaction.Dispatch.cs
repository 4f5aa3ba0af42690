using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

// Runs the pipeline and performs its decision: a local response, a subrequest, buffering the body, or a server.
internal sealed partial class HttpTransaction
{
    private void Route()
    {
        if (Context.Redirect is not null)
        {
            SendRedirectedFile();
            return;
        }

        var result = Client.Loop.Pipeline.Run(Context);
        Exchange.Backend = Context.SubrequestBackend ?? Context.Backend;
        Accounting.Route = Context.Backend ?? (LoopBackend?)Context.Rules.Backend;
        Accounting.SkipsLog = Context.SkipsLog;
        if (result == StageResult.Continue)
            SendToBackend();
        else if (result == StageResult.Respond)
            Respond(Context.Response);
        else if (Context.SubrequestBackend is not null)
            SendSubrequest();
        else if (Context.BodyBufferSize > 0 && !Request.IsBuffered)
            BeginBuffering();
        else
            _phase = TransactionPhase.Suspended;
    }

    private void SendRedirectedFile()
    {
        if (Client.Loop.Layers.Get<RedirectResponder>().Continue(Context) == StageResult.Suspend)
            _phase = TransactionPhase.Suspended;
        else if (Context.Response.Kind == LocalResponseKind.ErrorPage)
            Fail(Context.Response.Status, Context.Response.Outcome);
        else
            SendMessage();
    }

    private void BeginBuffering()
    {
        _phase = TransactionPhase.Buffering;
        Client.LastActive = Client.Loop.Now;
        Request.BeginBuffering();
        if (Request.Body.IsAllRead)
            return;
        if (!Context.Head.IsHttp10 && Context.Head.TryFind(FieldName.Expect, out _))
            Response.SendContinue();
        else if (_reuse.IsFirst)
            Client.QuickAck();
    }

    private void BufferBody()
    {
        var isFilled = Request.FillBuffer(Exchange);
        if (Request.Body.State == PumpState.SourceBroken || (Response.Body.IsBlocked && Response.Body.Run() == PumpState.SinkBroken))
        {
            Abort(SessionOutcome.ClientReset);
        }
        else if (isFilled && !Response.Body.IsBlocked)
        {
            _phase = TransactionPhase.Routing;
            Route();
        }
    }

    private void Respond(in LocalResponse response)
    {
        Accounting.LimitDecision = response.Limit;
        Exchange.CountBytes(Request.TakeByteCount(), 0);
        switch (response.Kind)
        {
            case LocalResponseKind.ErrorPage:
                Fail(response.Status, response.Outcome, response.Limit.RetryAfter);
                return;
            case LocalResponseKind.Tarpit:
                _phase = TransactionPhase.Tarpit;
                return;
            case LocalResponseKind.Reset:
                Abort(response.Outcome);
                return;
            case LocalResponseKind.UnloggedMessage:
                Accounting.Discard();
                break;
        }

        Accounting.Record.IsLocal = true;
        SendMessage();
    }

    /// <summary>Sends the response of the request's interceptor, after the server has been released.</summary>
    private void SendReplacement(int replacedStatus, SessionOutcome replacedOutcome)
    {
        Accounting.OnReplaced(replacedStatus, replacedOutcome);
        Outcome = SessionOutcome.ClientClosed;
        Request.Upstream.Release();
        Response.Release();
        SendMessage();
    }

    private void SendWaitingPage()
    {
        Exchange.Release();
        Client.Loop.Messages.WaitingRoom.Respond(Context, Exchange);
        Accounting.IsWaitingPage = true;
        Respond(Context.Response);
    }

    private void SendMessage()
    {
        Accounting.Record.Status = Context.Response.Status;
        if (Response.TrySendMessage())
            OnResponseStarted();
        else
            Fail(500, SessionOutcome.BadRequest);
        if (Context.BackgroundReceiver is not null)
            Client.Loop.Layers.Get<BackgroundRequests>().Start(Context);
    }

    private void SendToBackend()
    {
        // Before the head is rewritten, which may drop the cookie that is the key.
        Exchange.FindStickyServer(Context.View(Context.ChangesIfAny));
        if (Request.Serialize(ref Accounting.Record) is not 0 and var status)
        {
            Fail(status, SessionOutcome.BadRequest);
            return;
        }

        // A client may hold back its body until the head is acknowledged (Nagle's algorithm).
        if (_reuse.IsFirst && !Request.Body.IsAllRead)
            Client.QuickAck();
        Exchange.CountBytes(Request.TakeByteCount(), 0);
        Accounting.OnForwarded();
        if (Context.BackendRules is { PassCookie: not null })
            Client.Loop.Messages.WaitingRoom.Prepare(Context, Exchange);
        AcquireServer(isRepeatable: Context.Head.IsIdempotent && Request.Body.IsDrained);
    }

    private void SendSubrequest()
    {
        Request.BeginSubrequest();
        Exchange.FindStickyServer(Context.View(Context.ChangesIfAny));
        AcquireServer(isRepeatable: true);
    }

    private void AcquireServer(bool isRepeatable)
    {
        _phase = TransactionPhase.Connecting;
        _attempts.Begin(isRepeatable);
    }
}
