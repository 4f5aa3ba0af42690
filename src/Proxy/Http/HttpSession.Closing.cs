using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Http;

// Closes a connection without losing a request or a response: when it is idle, during a drain, and by lingering.
internal partial class HttpSession
{
    // How long to keep reading from a client that got its response before it finished sending. Closing immediately would send an RST, which
    // can overtake the response (RFC 9112 section 9.6).
    private const long LingerMilliseconds = 2000;

    // An upload that has already been responded to is discarded while it pauses no longer than this (nginx: lingering_timeout), but not
    // endlessly. Many clients read the response only after they have sent the whole body.
    private const long MaxUploadPauseMilliseconds = 5000;
    private const long MaxDiscardMilliseconds = 10 * 60 * 1000;
    private const long MaxDiscardBytes = 1L << 30;

    private const long IdleGraceMilliseconds = 500;

    // The idle timeout of a site's clients during a drain. An active client sends a request earlier, whose response announces the close.
    private const long DrainIdleMilliseconds = 4500;

    private const long MaxStreamSilenceMilliseconds = 1000;

    /// <summary>
    /// A short delay lets a request that is already in flight arrive. That request is served, and its response announces that the
    /// connection will close. A refused client is closed at once, unless its first request is still due, which gets 421.
    /// </summary>
    public override void CloseWhenIdle()
    {
        if (_phase == Phase.Streams)
            _streams!.BeginShutdown();
        else if (_phase != Phase.Idle || _headBegun)
            return;
        else if (Admission == AdmissionState.Refused && _requests > 0)
            StartLingering(SessionOutcome.ClientClosed);
        else if (Admission != AdmissionState.Refused)
            _deadline = Math.Min(_deadline, Loop.Now + IdleGraceMilliseconds);
        ArmTimer();
    }

    public override void OnDrain()
    {
        if (_phase == Phase.Streams)
            _streams!.BeginShutdown();
        else if (_phase == Phase.Idle && !_headBegun && _requests > 0)
            _deadline = Math.Min(_deadline, Math.Max(Client.LastActive + DrainIdleMilliseconds, Loop.Now + IdleGraceMilliseconds));
        ArmTimer();
    }

    public override void CloseIfIdleStream()
    {
        if (_phase is not (Phase.Tunnel or Phase.Transaction) || !_transaction.Response.IsEndless || Wait != SessionWait.None)
            return;
        // A slow client may still be receiving earlier data.
        if (Client.PollSendProgress() && Client.Undelivered > 0)
            Client.LastActive = Loop.Now;
        if (Loop.Now - WaitingSince >= MaxStreamSilenceMilliseconds)
            End(SessionOutcome.Killed, abort: false);
    }

    public override bool TryCloseIdle()
    {
        if (_phase is not (Phase.Idle or Phase.Streams) || Sockets.UnacknowledgedBytes(Client.Fd) > 0)
            return false;
        End(SessionOutcome.ClientClosed, abort: false);
        return true;
    }

    private bool StartLingering(SessionOutcome outcome)
    {
        Client.ShutdownSend();
        Client.LastActive = Loop.Now;
        _discarded = 0;
        (_phase, _outcome) = (Phase.Lingering, outcome);
        _deadline = Loop.Now + Math.Min(LingerMilliseconds, Frontend.ClientTimeout);
        return true;
    }

    /// <summary>Discards input from a client that already has its response, until the client closes.</summary>
    private bool Linger()
    {
        var isClosed = Client.DiscardInput(out var count);
        _discarded += count;
        if (_discarded > MaxDiscardBytes)
            _deadline = Math.Min(_deadline, Loop.Now + LingerMilliseconds);
        if (isClosed)
            End(_outcome, abort: false);
        else if (Client.Readable)
            ScheduleResume();
        return false;
    }
}
