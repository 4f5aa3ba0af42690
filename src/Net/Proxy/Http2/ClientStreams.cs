using HaActors.Net.Proxy.Http;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>A client's connection of HTTP/2: each request that it begins becomes a <see cref="StreamSession"/>. Used by the loop's thread.</summary>
/// <remarks>
/// A connection that is to end says so twice, RFC 9113 section 6.8: first, that it ends, while requests that are on their way are still served; then, which
/// was the last that was. So the client loses none.
/// </remarks>
internal sealed class ClientStreams(EventLoop loop) : Http2Connection(loop)
{
    /// <summary>Requests that a client may have under way (HAProxy <c>tune.h2.fe.max-concurrent-streams</c>).</summary>
    private const uint MostStreams = 100;

    // For requests that the client began before it heard of the end: longer than a packet travels there and back.
    private const long LastChanceMilliseconds = 500;

    // The receive window of the connection, to which the growth of its streams' windows is added.
    private const int InitialWindow = 1024 * 1024;

    // One client must not take the memory budget from all others.
    private const int MaxExtraWindow = 2 * ReceiveWindow.MaxSize;

    // A request that is cancelled sooner was never meant to be answered (CVE-2023-44487). Deadlines of real calls are longer.
    private const long RapidResetMilliseconds = 10;

    private HttpSession _owner = null!;
    private FloodMeter _resets;
    private long _lastChance;       // 0: it is not to end
    private bool _isClosing;        // later requests are not served

    /// <summary>When to call <see cref="Expire"/>, by the loop's clock.</summary>
    public long Deadline =>
        !Output.IsEmpty ? Socket.LastActive + _owner.Frontend.ClientTimeout
        : _lastChance > 0 && !_isClosing ? _lastChance
        // Nobody tells of the end of the last stream: so it is looked for.
        : (Count > 0 ? Loop.Now : IdleSince) + _owner.Http.KeepAliveTimeout;

    /// <summary>All that was asked for is answered, and no more is to be.</summary>
    public bool IsOver => IsDone && Output.IsEmpty;

    /// <summary>Servers are still to answer others of its requests.</summary>
    public override bool ExpectsMore => Count > 0;

    public override int MaxWindowGrowth => MaxExtraWindow - Window.Extra;

    protected override bool IsPeerClient => true;

    protected override bool IsDone => _isClosing && Count == 0;

    /// <summary>Takes over a connection.</summary>
    /// <param name="owner">Which is moved when there is something to do.</param>
    /// <param name="received">What the client has said already.</param>
    public void Begin(HttpSession owner, ReadOnlySpan<byte> received)
    {
        (_owner, _lastChance, _isClosing) = (owner, 0, false);
        _resets.Begin(Loop.Now);
        Begin(owner.Client, received, InitialWindow);
        SaySettings(
            InitialWindow,
            (Http2Setting.MaxConcurrentStreams, MostStreams),
            (Http2Setting.MaxHeaderListSize, (uint)Loop.Memory.BufferSize),
            (Http2Setting.EnableConnectProtocol, 1u));
    }

    /// <summary>Has the client end the connection once it has what it asked for.</summary>
    public void Retire()
    {
        if (_lastChance > 0)
            return;
        _lastChance = Loop.Now + LastChanceMilliseconds;
        Say(FrameType.GoAway, 0, int.MaxValue, (uint)Http2Error.None, length: 8);
    }

    /// <summary>The deadline has come.</summary>
    /// <returns>How the connection ends; null: it goes on.</returns>
    public SessionOutcome? Expire()
    {
        if (!Output.IsEmpty)
        {
            // The first frames after a long silence have not been offered to the socket yet.
            Send();
            return !Output.IsEmpty && Loop.Now >= Deadline ? SessionOutcome.ClientTimeout : null;
        }

        if (_lastChance > 0 && !_isClosing)
        {
            SayLast(Http2Error.None);
            _isClosing = true;
        }

        return Count > 0 ? null : LastStream == 0 ? SessionOutcome.RequestTimeout : SessionOutcome.ClientClosed;
    }

    public override void Remove(Http2Stream stream)
    {
        base.Remove(stream);
        if (IsDone)
            FlushLater();
    }

    protected override void Rouse() => _owner.RunAgain();

    public override void OnWindowResized(int change) => Window.Resize(change);

    protected override void Blame(Http2Violation violation)
    {
        _owner.Frontend.Counters.Add(FrontendCounter.Offences + (int)violation.Offence, 1);
        Loop.Streams.Violations.Add(isServer: false, _owner.Frontend.Name, violation, _owner.Introduction.Source, CurrentFrame);
    }

    protected override void OnWritingHead(Http2Stream stream) => _resets.Earn(1);

    // A client may exceed the stream limit before it knows it, and its frames may cross a reset. Neither reaches a server.
    protected override void OnStreamError(int stream, Http2Error error)
    {
        var isHarmless = error is Http2Error.RefusedStream or Http2Error.StreamClosed && Streams.Find(stream) is null;
        CountReset(isExpensive: !isHarmless, Http2Violation.StreamErrorFlood);
    }

    // Cancelling a response that has begun is free: the client has waited for the server, as for any other request.
    protected override void TakeReset(Http2Stream stream, Http2Error error)
    {
        if (stream.IsUnbegun)
            CountReset(isExpensive: Loop.Now - stream.Opened < RapidResetMilliseconds, Http2Violation.RapidReset);
        stream.Break();
    }

    protected override void TakeFields(int stream, bool isEnd)
    {
        if (Streams.Find(stream) is { } open)
            TakeTrailers(open, isEnd);
        else
            TakeRequest(stream, isEnd);
    }

    private void CountReset(bool isExpensive, Http2Violation flood)
    {
        if (!_resets.TrySpend(isExpensive ? FloodMeter.Expensive : FloodMeter.Cheap, Loop.Now))
            Fail(flood);
    }

    private void TakeRequest(int stream, bool isEnd)
    {
        var request = Loop.Streams.Request;
        request.Begin();
        if (!Decode(request))
            return;
        if (stream % 2 == 0)
        {
            Fail(Http2Violation.EvenStreamId);
            return;
        }

        if (stream <= LastStream)
        {
            // Trailers may have crossed our RST_STREAM. A new request cannot have (RFC 9113 section 5.1.1).
            if (request.HasMethod && !WasClosedByUs(stream))
                Fail(stream == LastStream ? Http2Violation.ReusedStreamId : Http2Violation.DecreasingStreamId);
            else
                RefuseClosed(stream);
            return;
        }

        LastStream = stream;
        request.End(hasBody: !isEnd);
        if (request.IsMalformed || DependsOnItself)
            Refuse(stream, Http2Error.Protocol);
        // The request may have crossed our last GOAWAY. Its further frames must not end the streams that are still served.
        else if (Count >= MostStreams || _isClosing)
            Refuse(stream, Http2Error.RefusedStream);
        else
            Loop.Streams.Sessions.Rent().Start(_owner, this, stream, request, isEnd);
        if (!_owner.MayStay)
            Retire();
    }
}
