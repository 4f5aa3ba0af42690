using System.Buffers.Binary;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Http2.FlowControl;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http;

/// <summary>
/// An HTTP/2 connection from a client. Each request becomes a <see cref="StreamSession"/>. Used only on the loop's thread.
/// </summary>
/// <remarks>
/// A graceful shutdown sends GOAWAY twice (RFC 9113 section 6.8). The first announces the shutdown while requests in flight are still
/// served. The second names the last stream served. The client therefore loses no request.
/// </remarks>
internal sealed class Http2ClientConnection(EventLoop loop) : Http2Connection(loop)
{
    /// <summary>The maximum number of concurrent requests per client (HAProxy <c>tune.h2.fe.max-concurrent-streams</c>).</summary>
    private const uint MaxStreams = 100;

    // The delay between the first and the second GOAWAY. It is longer than a round trip, so that requests that the client started before it
    // received the first GOAWAY are still served.
    private const long GoAwayGraceMilliseconds = 500;

    // The initial receive window of the connection. Whenever the window of a stream grows, the connection window grows by the same amount.
    private const int InitialWindow = 1024 * 1024;

    // Caps the total window growth of one connection, so that one client cannot use up the shared memory budget.
    private const int MaxExtraWindow = 2 * ReceiveWindow.MaxSize;

    // A request that is cancelled within this time counts as a Rapid Reset attack (CVE-2023-44487). Legitimate deadlines are longer.
    private const long RapidResetMilliseconds = 10;

    private HttpSession _owner = null!;
    private FloodMeter _resets;
    private long _graceDeadline;       // 0 unless a shutdown has begun
    private bool _isClosing;        // later requests are not served

    /// <summary>The loop time at which to call <see cref="OnTimeout"/>.</summary>
    public long Deadline =>
        Output.IsEmpty ? IdleDeadline
        // Pending frames are usually sent at the end of this turn of the loop, which does not set the timer again.
        : Math.Min(Socket.LastActive + _owner.Frontend.ClientTimeout, IdleDeadline > Loop.Now ? IdleDeadline : long.MaxValue);

    private long IdleDeadline =>
        _graceDeadline > 0 && !_isClosing ? _graceDeadline
        // While streams are open, keep moving the deadline forward. There is no notification when the last stream ends, so the timer polls
        // for that.
        : (StreamCount > 0 ? Loop.Now : IdleSince) + _owner.Http.KeepAliveTimeout;

    /// <summary>True once the connection is closing and all responses have been sent.</summary>
    public bool IsDrained => IsDone && Output.IsEmpty;

    /// <summary>True while other requests of this client are still in progress.</summary>
    public override bool ExpectsMore => StreamCount > 0;

    public override int MaxWindowGrowth => MaxExtraWindow - Window.Extra;

    protected override bool IsPeerClient => true;

    protected override bool IsDone => _isClosing && StreamCount == 0;

    /// <summary>Takes over a connection.</summary>
    /// <param name="owner">The session to schedule when there is work.</param>
    /// <param name="received">The bytes already received from the client.</param>
    public void Begin(HttpSession owner, ReadOnlySpan<byte> received)
    {
        (_owner, _graceDeadline, _isClosing) = (owner, 0, false);
        _resets.Begin(Loop.Now);
        Begin(owner.Client, received, InitialWindow);
        Scheduler.LimitsUnsent = owner.Http.Settings.FollowsPriorities;
        ReadOnlySpan<(Http2Setting, uint)> settings =
        [
            (Http2Setting.MaxConcurrentStreams, MaxStreams),
            (Http2Setting.MaxHeaderListSize, (uint)Loop.Memory.BufferSize),
            (Http2Setting.EnableConnectProtocol, 1u),
            (Http2Setting.NoRfc7540Priorities, 1u),
        ];
        // Without the last setting, clients stop sending PRIORITY_UPDATE (RFC 9218 section 2.1.1).
        WriteSettings(InitialWindow, owner.FollowsPriorities ? settings : settings[..^1]);
    }

    /// <summary>Starts a graceful shutdown. Requests in progress still complete.</summary>
    public void BeginShutdown()
    {
        if (_graceDeadline > 0)
            return;
        _graceDeadline = Loop.Now + GoAwayGraceMilliseconds;
        WriteFrame(FrameType.GoAway, 0, int.MaxValue, (uint)Http2Error.None, length: 8);
    }

    /// <summary>Handles the deadline.</summary>
    /// <returns>The outcome if the connection ends, otherwise null.</returns>
    public SessionOutcome? OnTimeout()
    {
        if (!Output.IsEmpty)
        {
            // Try to send before timing out: frames queued after a long idle period may not have been written to the socket yet.
            Send();
            return !Output.IsEmpty && Loop.Now >= Deadline ? SessionOutcome.ClientTimeout : null;
        }

        if (_graceDeadline > 0 && !_isClosing)
        {
            SendGoAway(Http2Error.None);
            _isClosing = true;
        }
        else if (StreamCount == 0 && !_isClosing && Socket.PollDelivery(_owner.Frontend.ClientTimeout))
        {
            IdleSince = Loop.Now;
            return null;
        }

        return StreamCount > 0 ? null : LastStreamId == 0 ? SessionOutcome.RequestTimeout : SessionOutcome.ClientClosed;
    }

    public override void Remove(Http2Stream stream)
    {
        base.Remove(stream);
        if (IsDone)
            ScheduleFlush();
    }

    protected override void WakeOwner() => _owner.ScheduleResume();

    public override void OnWindowResized(int change) => Window.Resize(change);

    protected override void ReportAbuse(Http2Violation violation)
    {
        _owner.Frontend.Counters.Add(FrontendCounter.Http2Abuses + (int)violation.Offence, 1);
        Loop.Streams.Violations.Add(isServer: false, _owner.Frontend.Name, violation, _owner.Endpoints.Source, CurrentFrame);
    }

    protected override void OnWritingHead(Http2Stream stream) => _resets.EarnTokens(1);

    // REFUSED_STREAM and STREAM_CLOSED count less towards the flood limit, because the request reaches no server and the client may be
    // innocent. A correct client may exceed the stream limit before it has received SETTINGS, and its frames may have been in flight when
    // the stream was reset.
    protected override void OnStreamError(int stream, Http2Error error)
    {
        var isHarmless = error is Http2Error.RefusedStream or Http2Error.StreamClosed && Streams.Find(stream) is null;
        CountReset(isExpensive: !isHarmless, Http2Violation.StreamErrorFlood);
    }

    // A cancellation after the response has begun does not count towards the flood limit, because the client has already waited for the
    // server's response, so it cannot send such requests faster than normal ones.
    protected override void OnReset(Http2Stream stream, Http2Error error)
    {
        if (stream.IsHeadPending)
            CountReset(isExpensive: Loop.Now - stream.OpenedAt < RapidResetMilliseconds, Http2Violation.RapidReset);
        stream.OnAborted();
    }

    protected override void OnHeaderBlock(int stream, bool isEnd)
    {
        if (Streams.Find(stream) is { } open)
            ProcessTrailers(open, isEnd);
        else
            ProcessRequestHeaders(stream, isEnd);
    }

    protected override void OnPriorityUpdate(in FrameHeader header, ReadOnlySpan<byte> payload)
    {
        if (!_owner.FollowsPriorities)
            return;
        CountControlFrame(Http2Violation.PriorityFlood);
        if (header.Stream != 0)
            Fail(Http2Violation.WrongStream);
        else if (!BinaryPrimitives.TryReadInt32BigEndian(payload, out var id))
            Fail(Http2Violation.FrameSize);
        else if (id % 2 == 0)
            Fail(Http2Violation.IdleStream);
        else if (PriorityField.Parse(payload[sizeof(int)..]) is { } priority)
            UpdatePriority(id & int.MaxValue, priority);
    }

    private void UpdatePriority(int id, Priority priority)
    {
        if (id > LastStreamId)
            Scheduler.Queue.UpdateEarly(id, priority);
        else if (Streams.Find(id) is { } stream)
            Scheduler.Queue.Update(stream.Ticket, priority);
    }

    private void CountReset(bool isExpensive, Http2Violation flood)
    {
        if (!_resets.TrySpend(isExpensive ? FloodMeter.Expensive : FloodMeter.Cheap, Loop.Now))
            Fail(flood);
    }

    private void ProcessRequestHeaders(int stream, bool isEnd)
    {
        var request = Loop.Streams.Request;
        request.AcceptsNonAscii = _owner.Http.Sites is not null;
        request.Begin();
        if (!TryDecode(request))
            return;
        if (stream % 2 == 0)
        {
            Fail(Http2Violation.EvenStreamId);
            return;
        }

        if (stream <= LastStreamId)
        {
            // Trailers may have been in flight when we sent RST_STREAM. A new request must use a higher ID (RFC 9113 section 5.1.1).
            if (request.HasMethod && !WasClosedByUs(stream))
                Fail(stream == LastStreamId ? Http2Violation.ReusedStreamId : Http2Violation.DecreasingStreamId);
            else
                RejectClosedStream(stream);
            return;
        }

        LastStreamId = stream;
        request.End(hasBody: !isEnd);
        if (request.IsMalformed || DependsOnItself)
            RejectStream(stream, Http2Error.Protocol);
        // The request may have been in flight when we sent the last GOAWAY. Refuse only this stream, so that later frames on it do not
        // cause a connection error, which would end the streams that are still being served.
        else if (StreamCount >= MaxStreams || _isClosing || _owner.Admission == AdmissionState.Refused)
            RejectStream(stream, Http2Error.RefusedStream);
        else if (StreamCount > 0 && !Loop.Frontends.Shedder.TryAdmitConcurrentStream(_owner.Frontend))
            RejectStream(stream, Http2Error.RefusedStream);
        else
            ((StreamSession)Loop.Frontends.StreamSessions.Rent()).Start(_owner, this, stream, request, isEnd);
        if (!_owner.AllowsKeepAlive)
            BeginShutdown();
    }
}
