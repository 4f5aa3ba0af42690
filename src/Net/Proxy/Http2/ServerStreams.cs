using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// A connection of HTTP/2 to a server, which carries the requests of many clients. Each of them has a <see cref="ServerConnection"/> that runs over a stream.
/// While there is none, the connection lies idle as one of HTTP/1 does. Used by the loop's thread.
/// </summary>
internal sealed class ServerStreams(EventLoop loop) : Http2Connection(loop), IYielding
{
    // RFC 9113 section 6.5.2 recommends at least as many; a server's SETTINGS say how many it takes.
    private const uint UsualStreams = 100;

    // Only the windows of the streams limit a server, so that paused clients cannot use up the window of the others.
    private const int InitialWindow = 1 << 30;

    // A client that cancels sooner says nothing about the server, and must not cost the other clients a new connection.
    private const long MinSilenceMilliseconds = 250;

    private ServerConnection _socket = null!;
    private uint _mostStreams;
    private bool _takesWebSockets;
    private bool _isRetired;        // the server takes no more
    private bool _isYielded;
    private int _lastWritten;       // the highest stream ID that the server has been sent
    private long _silentSince;      // when the first request began after the server last sent something; long.MaxValue if none has

    /// <summary>Whether one more request may go over it.</summary>
    public bool HasPlace => !HasFailed && !_isRetired && Count < _mostStreams && LastStream < int.MaxValue / 2;

    public override bool? TakesWebSockets => HasSettings ? _takesWebSockets : null;

    public override int MaxWindowGrowth => int.MaxValue;

    protected override bool IsPeerClient => false;

    /// <summary>Has the socket.</summary>
    public ServerConnection Carrier => _socket;

    /// <summary>As <see cref="LoopServer.Generation"/> when it was made.</summary>
    public int Generation { get; private set; }

    /// <summary>Begins on a connection that is there.</summary>
    public void Begin(ServerConnection socket)
    {
        (_socket, _mostStreams, _takesWebSockets, _isRetired, _isYielded) = (socket, UsualStreams, false, false, false);
        (Generation, _lastWritten, _silentSince) = (socket.Server.Generation, 0, long.MaxValue);
        Begin(socket, default, InitialWindow);
        FrameHeader.Preface.CopyTo(Output.Next(FrameHeader.Preface.Length));
        Output.Add(FrameHeader.Preface.Length);
        SaySettings(InitialWindow, (Http2Setting.EnablePush, 0u), (Http2Setting.MaxHeaderListSize, (uint)Loop.Memory.BufferSize));
    }

    /// <summary>Begins a request.</summary>
    public void Open(Http2Stream stream)
    {
        LastStream += LastStream == 0 ? 1 : 2;
        _silentSince = Math.Min(_silentSince, Loop.Now);
        stream.Open(this, LastStream, StreamSpeech.Request);
    }

    /// <summary>No more requests go over it; those that are under way end as they may.</summary>
    public void Retire() => _isRetired = true;

    /// <summary>Something happened on the socket.</summary>
    public void Move()
    {
        if (_socket.Readable)
            _silentSince = long.MaxValue;
        var state = Read();
        if (state == FramesState.Yielded && !_isYielded)
            Loop.RunAgain(this);
        _isYielded |= state == FramesState.Yielded;
        if (state is FramesState.Ended or FramesState.Broken or FramesState.Failed)
            _socket.End(abort: state != FramesState.Ended);
    }

    /// <summary>The others had their turn.</summary>
    public void Resume()
    {
        _isYielded = false;
        if (!HasFailed)
            Move();
    }

    public override void Remove(Http2Stream stream)
    {
        base.Remove(stream);
        // Somebody gave up waiting, and nothing has come for anybody: the server may have gone without a word, which the kernel notices after minutes.
        _isRetired |= !stream.HasHead && !stream.IsDenied && Loop.Now - _silentSince >= MinSilenceMilliseconds;
        if (Count == 0 && _isRetired)
            Output.Drop();
        // Not now, as this may be within the reading of frames.
        if (IsDone)
            FlushLater();
    }

    protected override bool IsDone => Count == 0 && !_socket.IsResting;

    protected override void Rouse()
    {
        if (IsDone && !HasFailed)
            _socket.Rest(mayGoOn: !_isRetired);
        else
            Move();
    }

    protected override void Blame(Http2Violation violation)
    {
        var server = _socket.Server;
        server.AnsweredBadly();
        Loop.Streams.Violations.Add(isServer: true, server.Backend.Name, violation, server.Address, CurrentFrame);
    }

    // A later request may have found room first. Stream IDs must increase on the wire (RFC 9113 section 5.1.1).
    protected override void OnWritingHead(Http2Stream stream)
    {
        if (stream.Id < _lastWritten)
            stream.Renumber(LastStream += 2);
        _lastWritten = stream.Id;
    }

    protected override void Abandon(Http2Stream stream)
    {
        if (stream.HasEnded)
            stream.Detach();
        // If the connection has never worked, the server is at fault and another attempt would fail too.
        else if (stream.IsUnbegun && HasSettings)
            stream.Refuse();
        else
            stream.Break();
    }

    protected override void Take(Http2Setting setting, uint value)
    {
        if (setting == Http2Setting.MaxConcurrentStreams)
            _mostStreams = value;
        else if (setting == Http2Setting.EnableConnectProtocol)
            _takesWebSockets = value == 1;
    }

    protected override void TakeGoAway(int last)
    {
        _isRetired = true;
        Streams.RefuseBehind(last);
    }

    protected override void TakeReset(Http2Stream stream, Http2Error error)
    {
        if (error == Http2Error.RefusedStream)
            stream.Refuse();
        // RFC 9113 section 8.1: the answer is whole, and the server does without the rest of the request.
        else if (stream.HasEnded)
            stream.Silence();
        else
            stream.Break();
    }

    protected override void TakeFields(int stream, bool isEnd)
    {
        if (Streams.Find(stream) is not { IsReset: false } open)
        {
            // They change what later ones mean all the same.
            var nobody = Loop.Streams.Trailers;
            nobody.Begin();
            if (Decode(nobody))
                CountControlFrame(Http2Violation.StrayHeaderFlood);
        }
        else if (open.HasHead)
        {
            TakeTrailers(open, isEnd);
        }
        else
        {
            TakeAnswer(open, isEnd);
        }
    }

    private void TakeAnswer(Http2Stream stream, bool isEnd)
    {
        var answer = Loop.Streams.Answer;
        answer.Begin(stream.Proof);
        if (!Decode(answer))
            return;
        answer.End(hasBody: !isEnd, stream.AsksHead);
        var isGood = !answer.IsMalformed && !answer.IsTooLong && !(answer.IsInterim && isEnd);
        var error = isGood ? stream.ReceiveHead(answer, isEnd, answer.IsInterim) : Http2Error.Protocol;
        if (error != Http2Error.None)
            Break(stream, error);
    }
}
