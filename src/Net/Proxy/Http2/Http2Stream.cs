using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>Who speaks through a stream.</summary>
internal interface IStreamUser
{
    /// <summary>Something happened on the stream, in the words of epoll.</summary>
    void OnStream(EpollEvents events);
}

/// <summary>
/// One stream of an HTTP/2 connection. A <see cref="Connection"/> runs over it as over a socket, and its user reads and writes HTTP/1. The object serves
/// one stream after another. Used by the loop's thread.
/// </summary>
internal sealed unsafe class Http2Stream(StreamMemory memory, IStreamUser user)
{
    private StreamInput _input = new(memory);
    private StreamOutput _output;
    private long _expected;         // bytes of the body that are still to come; negative: nobody has told
    private ReceiveWindow _window = new(memory.Budget);
    private bool _isDetached;       // from a connection that has ended
    private bool _isReset;
    private bool _isStalled;        // waits for window of its own

    public Http2Connection Carrier { get; private set; } = null!;

    /// <summary>0: it is closed.</summary>
    public int Id { get; private set; }

    /// <summary>Bytes that the peer lets us send; negative after it has taken some back.</summary>
    public int Window { get; set; }

    /// <summary>When it began, by the loop's clock.</summary>
    public long Opened { get; private set; }

    // For the table that it stands in, and the queue of those that wait there.
    public int Place { get; set; }
    public LinkedListNode<Http2Stream> Turn => field ??= new LinkedListNode<Http2Stream>(this);

    /// <summary>The head has been received that is not an interim one.</summary>
    public bool HasHead { get; private set; }

    /// <summary>The peer has not looked at the request.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>With a request for a WebSocket: as <see cref="WebSocketProof"/>.</summary>
    public byte[]? Proof { get; set; }

    /// <summary>The request is for a WebSocket, which the server does not take: it has not been sent.</summary>
    public bool IsDenied => _output.IsDenied;

    /// <summary>What has been written is a request by HEAD.</summary>
    public bool AsksHead => _output.AsksHead;

    /// <summary>A read would yield something.</summary>
    public bool IsReadable => _isReset || _input.IsReadable;

    /// <summary>The peer has said that it will send no more.</summary>
    public bool HasEnded => _input.IsEnded;

    /// <summary>Nothing has been written yet, apart from interim responses.</summary>
    public bool IsUnbegun => _output.IsUnbegun;

    /// <summary>Either side has reset the stream. It stays open until its user has noticed.</summary>
    public bool IsReset => _isReset;

    /// <summary>The stream was reset before the peer had sent its whole message.</summary>
    public bool IsTruncated => _isReset && !_input.IsEnded;

    /// <summary>
    /// The stream whose message this one forwards; null if the message does not come from HTTP/2. The end of the message and its
    /// trailers are taken from there, because HTTP/1 has no place for trailers after a Content-Length.
    /// </summary>
    public Http2Stream? Source { get; set; }

    /// <summary>As <see cref="StreamInput.Trailers"/>.</summary>
    public ReadOnlySpan<byte> Trailers => _input.Trailers;

    /// <summary>The whole body has been written, and <see cref="Source"/> has not ended yet.</summary>
    public bool AwaitsSource => !_isReset && _output.AwaitsSource;

    /// <summary>Begins a stream. Its connection must be attached to it.</summary>
    /// <param name="speech">What will be written.</param>
    public void Open(Http2Connection carrier, int id, StreamSpeech speech)
    {
        (Carrier, Id, Window, Opened, _expected) = (carrier, id, carrier.FirstWindow, carrier.Socket.Loop.Now, -1);
        (_isDetached, _isReset, _isStalled, HasHead, WasRefused, Proof, Source) = (false, false, false, false, false, null, null);
        _window.Begin(Http2Sender.Microseconds);
        _input.Begin();
        _output.Begin(speech);
        carrier.Add(this);
    }

    /// <summary>Changes the ID of a request that has not been sent yet.</summary>
    public void Renumber(int id) => Id = id;

    /// <summary>Hands a head to the user.</summary>
    /// <param name="head">Has been written to the loop's text.</param>
    /// <param name="isInterim">Another one follows.</param>
    /// <returns>What is wrong with it.</returns>
    public Http2Error ReceiveHead(FieldText head, bool isEnd, bool isInterim = false)
    {
        if (!_input.HasRoomForHead(head.Length))
            return Http2Error.EnhanceYourCalm;
        (HasHead, _expected) = (!isInterim, isEnd ? -1 : head.ContentLength);
        _input.AddHead(memory.Text, head.Length, head.IsChunked, isEnd);
        Tell(EpollEvents.In);
        return Http2Error.None;
    }

    /// <summary>Hands a part of the body to the user.</summary>
    /// <param name="bytes">Good until this returns.</param>
    /// <param name="isEnd">Nothing follows.</param>
    /// <returns>What is wrong with it.</returns>
    public Http2Error ReceiveData(byte* bytes, int count, bool isEnd)
    {
        if (_input.IsEnded)
            return Http2Error.StreamClosed;
        // RFC 9113 section 8.1: DATA follows the final head.
        if (!HasHead)
            return Http2Error.Protocol;
        if (_expected >= 0 && ((_expected -= count) < 0 || (isEnd && _expected > 0)))
            return Http2Error.Protocol;
        _input.AddData(bytes, count, isEnd);
        Carrier.CountUnread(count);
        if (count > 0 || isEnd)
            Tell(EpollEvents.In);
        return Http2Error.None;
    }

    /// <summary>Hands the fields behind the body to the user, with which it ends.</summary>
    public Http2Error ReceiveTrailers(byte* text, int count)
    {
        if (_input.IsEnded)
            return Http2Error.StreamClosed;
        if (_expected > 0)
            return Http2Error.Protocol;
        _input.AddTrailers(text, count);
        Tell(EpollEvents.In);
        return Http2Error.None;
    }

    /// <summary>Takes window from the peer for what it has sent, padding included; false: it had none left.</summary>
    public bool TakeWindow(int count) => _window.TryReceive(count);

    /// <summary>Gives the peer window for bytes that nobody holds any more.</summary>
    public void GiveWindow(int count)
    {
        // Few updates, and none that the peer has to wait for.
        if (_input.IsEnded || !_window.Consume(count))
            return;
        var (now, before) = (Http2Sender.Microseconds, _window.Extra);
        var increment = _window.Update(now, Carrier.RoundTrip(now), _input.Waiting, Carrier.MaxWindowGrowth);
        Carrier.OnWindowResized(_window.Extra - before);
        if (increment > 0)
            Carrier.Say(FrameType.WindowUpdate, Id, (uint)increment);
    }

    /// <summary>The peer, or the end of the connection, has ended the stream before its time.</summary>
    public void Break()
    {
        _isReset = true;
        Tell(EpollEvents.In | EpollEvents.Error | EpollEvents.HangUp);
    }

    /// <summary>The peer has ended the stream without having looked at it.</summary>
    public void Refuse()
    {
        WasRefused = true;
        Break();
    }

    /// <summary>The peer has said all, and hears no more.</summary>
    public void Silence()
    {
        _isReset = true;
        Tell(EpollEvents.In | EpollEvents.ReadHangUp);
    }

    /// <summary>The connection ends after the peer's whole message has arrived. A slow reader still gets the rest of it.</summary>
    public void Detach()
    {
        LeaveCarrier();
        Silence();
    }

    /// <summary>Resets a request that no server has processed, so that the client may send it again (RFC 9113 section 8.7).</summary>
    public void ResetAsRefused()
    {
        if (!_isReset)
            Carrier.Reset(Id, Http2Error.RefusedStream);
        _isReset = true;
    }

    /// <summary>Ends the message as <see cref="Source"/> did, if that has ended by now.</summary>
    public void RelayEnd()
    {
        if (AwaitsSource && _output.TryRelayEnd(this))
            Carrier.FlushLater();
    }

    /// <summary>There is something to send that does not go now.</summary>
    public void Await()
    {
        _isStalled = Window <= 0 && !_output.IsUnbegun;
        if (!_isStalled && !_isReset)
            Carrier.Await(this);
    }

    /// <summary>Changes what the peer lets us send; false: that is more than there can be.</summary>
    public bool Widen(int more)
    {
        if (more > 0 && Window > int.MaxValue - more)
            return false;
        Window += more;
        if (_isStalled && Window > 0)
            Await();
        return true;
    }

    /// <summary>There may be room to write.</summary>
    public void Wake() => Tell(EpollEvents.Out);

    /// <summary>As <see cref="Connection.Receive"/>.</summary>
    public int Receive(byte* buffer, int size)
    {
        if ((_isReset || IsDenied) && !_input.IsEnded)
            return Fail(Errno.ConnectionReset);
        var got = _input.Read(buffer, size, out var consumed);
        if (consumed > 0 && !_isDetached)
        {
            GiveWindow(consumed);
            Carrier.CountUnread(-consumed);
        }

        return got > 0 || _input.IsEnded ? got : Fail(Errno.Again);
    }

    /// <summary>As <see cref="Connection.Send"/>.</summary>
    public int Send(byte* bytes, int count, bool isLast)
    {
        var taken = _isReset ? 0 : _output.Write(this, new ReadOnlySpan<byte>(bytes, count), isLast);
        if (taken > 0)
            Carrier.FlushLater();
        return _isReset || _output.IsBroken ? Fail(Errno.ConnectionReset) : taken > 0 ? taken : Fail(Errno.Again);
    }

    /// <summary>Says that no more will be sent.</summary>
    public void EndSending()
    {
        if (_isReset || _output.IsOver || !_output.End(this))
            return;
        Carrier.FlushLater();
    }

    /// <summary>The user needs it no more.</summary>
    /// <param name="abort">What was sent is not all.</param>
    public void Close(bool abort)
    {
        if (Id == 0)
            return;
        if (!abort)
            EndSending();
        if (!_isDetached)
        {
            // Where the length was told, a frame that only says that this was the end may still come.
            if (_output.IsOver && !_input.IsEnded && _expected == 0)
                Carrier.Forget(Id);
            else if (!_isReset && !_output.IsUnheard && !(_output.IsOver && _input.IsEnded))
                Carrier.Reset(Id, _output.ResetCode(abort));
            LeaveCarrier();
        }

        _input.Drop();
        _window.End();
        (Id, Source) = (0, null);
    }

    private void LeaveCarrier()
    {
        _isDetached = true;
        Carrier.OnWindowResized(-_window.Extra);
        Carrier.CountUnread(-_input.Waiting);
        Carrier.Remove(this);
    }

    private void Tell(EpollEvents events)
    {
        user.OnStream(events);
        if (Id != 0)
            _input.Keep();
    }

    private static int Fail(int error)
    {
        Marshal.SetLastSystemError(error);
        return -1;
    }
}
