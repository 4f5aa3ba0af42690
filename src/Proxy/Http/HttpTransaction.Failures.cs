using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

// Ends a transaction that has timed out or failed, with an error page if the client can still receive one.
internal sealed partial class HttpTransaction
{
    /// <summary>Handles the deadline. Call <see cref="Process"/> afterwards for the resulting state.</summary>
    public void OnTimeout()
    {
        if (_phase == TransactionPhase.Tarpit)
            Fail(Context.Response.Status, Context.Response.Outcome);
        else if (_phase == TransactionPhase.Suspended)
            Fail(503, SessionOutcome.NoResources);
        else if (Deadlines.Replacement < Deadlines.OfPhase)
            Fail(504, _phase == TransactionPhase.Connecting ? SessionOutcome.ConnectTimeout : SessionOutcome.ServerTimeout);
        // Process reviews the request's position in the queue.
        else if (_phase == TransactionPhase.Connecting)
            return;
        else if (Deadlines.Overdue < Math.Min(Deadlines.OfClient, Deadlines.OfServer))
            _attempts.OnOverdue(Exchange.Failover!, Deadlines.AwaitsUpload);
        else if (Deadlines.OfClient <= Deadlines.OfServer)
            OnClientTimeout();
        else
            _attempts.OnServerTimeout();
    }

    /// <summary>Sends an error response, after which the client connection closes.</summary>
    /// <param name="retryAfter">The Retry-After value in seconds; 0 omits the header.</param>
    public void Fail(int status, SessionOutcome outcome, int retryAfter = 0)
    {
        if (Response.Body.IsBlocked)
        {
            // An interim response is partly sent, so no other response can follow.
            Abort(outcome);
            return;
        }

        if (status >= 500 && Request.Context?.Interceptor?.TryReplaceFailure() == true)
        {
            if (outcome == SessionOutcome.ServerTimeout)
                Client.Loop.Layers.Get<BackgroundRequests>().TakeOver(_session, Request, Response, Exchange);
            if (outcome == SessionOutcome.ServerTimeout && HasServerWholeRequest)
                KeepSlot(Abandonment.Of(Request, Exchange));
            Exchange.Release();
            SendReplacement(status, outcome);
            return;
        }

        Accounting.Fail(status, Phase);
        Response.FinishUpload();
        Exchange.Release();
        Outcome = outcome;
        // A limit refuses a site's request before its backend is selected.
        var isOverLimit = Accounting.LimitDecision.Blocks && Request.Context is { Site: not null };
        var page = Http.GetErrorPage(status, Exchange.Backend ?? (isOverLimit ? Context.Rules.Backend as LoopBackend : null));
        if (page.IsEmpty)
        {
            Abort(outcome, AfterTransaction.Close);
            return;
        }

        var memory = Client.Loop.Memory;
        ref var id = ref Request.Context is null ? ref Accounting.Record.Id : ref Context.Id;
        if (Http.RequestIdHeader.Length > 0)
            page = ErrorResponses.WithRequestId(page, status, Http.RequestIdHeader, ref id, memory.InputWithMargin);
        Response.BindToRedirectingServer();
        if (status == 503 && Request.Context is { Waiting.MayGetPage: true })
            Client.Loop.Messages.WaitingRoom.AddRefresh(Context, Exchange, page);
        Request.Context?.AddSiteHeaders(page);
        var added = Request.Context is null ? default : Context.ResponseHeaders.All;
        var date = status < 500 ? Client.Loop.Messages.Date.GetIfMissing(page, added, Client.Loop.Now) : default;
        Response.SendErrorPage(ErrorResponses.WithHeaders(page, added, date, retryAfter, memory.HeadBuffer));
        OnResponseStarted();
    }

    private void OnClientTimeout()
    {
        if (Request.Upstream is { IsDone: false, IsAllRead: false } && !Response.Body.IsBlocked)
            _session.Frontend.Counters.Add(FrontendCounter.BodyTimeouts, 1);
        Interrupt(SessionOutcome.ClientTimeout, 408);
    }

    /// <summary>Ends a transaction that cannot continue, without harming a response that is already complete.</summary>
    /// <param name="status">The error to send if no response has begun; 0 for none.</param>
    public void Interrupt(SessionOutcome outcome, int status)
    {
        Outcome = outcome;
        if (IsResponseComplete)
            Finish();
        else if (_phase is TransactionPhase.Buffering or TransactionPhase.AwaitingResponse && status != 0)
            Fail(status, outcome);
        else
            Abort(outcome);
    }

    /// <summary>Ends the transaction without sending anything more.</summary>
    public void Abort(SessionOutcome outcome, AfterTransaction next = AfterTransaction.Reset)
    {
        _abortedIn = Phase;
        _phase = TransactionPhase.Ended;
        Outcome = outcome;
        Next = next;
    }
}
