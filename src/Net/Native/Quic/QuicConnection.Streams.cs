using System.Runtime.InteropServices;
using static HaActors.Net.Native.Quic.Nghttp3;
using static HaActors.Net.Native.Quic.Ngtcp2;

namespace HaActors.Net.Native.Quic;

// The request streams of an established connection, and the callbacks of nghttp3. The methods only queue data for the next Write.
internal sealed unsafe partial class QuicConnection
{
    private static readonly void** HttpCallbacks = CreateHttpCallbacks();

    // Indexed by the number of the client's unidirectional stream.
    private readonly ControlStreamReader?[] _controlReaders = new ControlStreamReader[MaxControlStreams];
    private bool _wasBodyEmpty;

    public void SendInterim(long stream, OutgoingFields head)
    {
        fixed (Field* fields = head.All)
            Check(nghttp3_conn_submit_info(_http, stream, fields, head.All.Length));
    }

    public void SendHead(long stream, OutgoingFields head, bool isEnd)
    {
        // The handler orders the bodies. nghttp3 serves strictly by urgency, so a long download would starve the other responses.
        var priority = new Priority { Urgency = 3, IsIncremental = 1 };
        Check(nghttp3_conn_set_server_stream_priority_versioned(_http, stream, Priority.Version, &priority));
        void* reader = (delegate* unmanaged<nint, long, NativeBytes*, nint, BodyEnd*, nint, nint, nint>)&OnReadBody;
        fixed (Field* fields = head.All)
            Check(nghttp3_conn_submit_response(_http, stream, fields, head.All.Length, isEnd ? null : &reader));
    }

    public void SendTrailers(long stream, OutgoingFields trailers)
    {
        fixed (Field* fields = trailers.All)
            Check(nghttp3_conn_submit_trailers(_http, stream, fields, trailers.All.Length));
    }

    /// <summary>Announces that <see cref="IQuicHandler.TakeBody"/> has more to report.</summary>
    public void ResumeBody(long stream) => Check(nghttp3_conn_resume_stream(_http, stream));

    public void ExtendStreamWindow(long stream, int count) => Check(ngtcp2_conn_extend_max_stream_offset(_quic, stream, count));

    public void ExtendWindow(int count) => ngtcp2_conn_extend_max_offset(_quic, count);

    public void StopReading(long stream, Http3Error error)
    {
        Check(ngtcp2_conn_shutdown_stream_read(_quic, 0, stream, error));
        // Fails if the client provokes too many of these without reading.
        OnResult(FromHttp(nghttp3_conn_shutdown_stream_read(_http, stream)));
    }

    public void StopWriting(long stream, Http3Error error)
    {
        nghttp3_conn_shutdown_stream_write(_http, stream);
        Check(ngtcp2_conn_shutdown_stream_write(_quic, 0, stream, error));
    }

    /// <param name="isFinal">False to ask for no more requests; true to reject those that still arrive.</param>
    public void SendGoAway(bool isFinal) => Check(isFinal ? nghttp3_conn_shutdown(_http) : nghttp3_conn_submit_shutdown_notice(_http));

    // The indexes are the positions in nghttp3_callbacks.
    private static void** CreateHttpCallbacks()
    {
        var table = (void**)NativeMemory.AllocZeroed(15, (nuint)sizeof(nint));
        table[0] = (delegate* unmanaged<nint, long, long, nint, nint, int>)&OnBodyAcknowledged;
        table[2] = (delegate* unmanaged<nint, long, byte*, nint, nint, nint, int>)&OnBody;
        table[5] = table[8] = (delegate* unmanaged<nint, long, int, nint, nint, byte, nint, nint, int>)&OnField;
        table[6] = (delegate* unmanaged<nint, long, int, nint, nint, int>)&OnHeadEnd;
        table[10] = (delegate* unmanaged<nint, long, Http3Error, nint, nint, int>)&OnStopReading;
        table[11] = (delegate* unmanaged<nint, long, nint, nint, int>)&OnRequestEnd;
        table[12] = (delegate* unmanaged<nint, long, Http3Error, nint, nint, int>)&OnStopWriting;
        return table;
    }

    private int StartHttp()
    {
        long control, encoder, decoder;
        if (ngtcp2_conn_open_uni_stream(_quic, &control, 0) != 0
            || ngtcp2_conn_open_uni_stream(_quic, &encoder, 0) != 0
            || ngtcp2_conn_open_uni_stream(_quic, &decoder, 0) != 0)
        {
            return FromHttp(ProtocolError);
        }

        nint created;
        var settings = new Nghttp3.Settings { MaxHeadSize = maxHeadSize, AllowsWebSockets = 1 };
        var result = nghttp3_conn_server_new_versioned(
            &created, Nghttp3.CallbacksVersion, HttpCallbacks, Nghttp3.SettingsVersion, &settings, _memory, GCHandle.ToIntPtr(_self));
        if (result != 0)
            return FromHttp(result);
        _http = created;
        nghttp3_conn_set_max_client_streams_bidi(_http, MaxRequests);
        result = nghttp3_conn_bind_control_stream(_http, control);
        return FromHttp(result != 0 ? result : nghttp3_conn_bind_qpack_streams(_http, encoder, decoder));
    }

    /// <summary>Gets the next stream data to send. Returns the number of parts, or an error of nghttp3.</summary>
    private nint TakeStreamData(long* stream, int* isEnd, NativeBytes* parts, int maxParts)
    {
        while (true)
        {
            _wasBodyEmpty = false;
            var count = nghttp3_conn_writev_stream(_http, stream, isEnd, parts, maxParts);
            if (count < 0 || *stream >= 0)
                return count;
            // The library tries only one stream per call.
            if (_wasBodyEmpty)
                continue;
            if (_handler.StartNextTurn() is not { } next)
                return 0;
            ResumeBody(next);
        }
    }

    /// <summary>Passes a unidirectional stream's data to nghttp3. Returns the bytes consumed, or an error of nghttp3.</summary>
    private nint ReadControlStream(long stream, ReadOnlySpan<byte> data, bool isEnd)
    {
        var reader = _controlReaders[stream / 4] ??= new ControlStreamReader();
        for (var rest = data; !rest.IsEmpty;)
        {
            var part = reader.Read(ref rest);
            fixed (byte* bytes = part.Bytes)
            {
                if (!part.Bytes.IsEmpty && nghttp3_conn_read_stream(_http, stream, bytes, part.Bytes.Length, 0) is < 0 and var error)
                    return error;
            }

            if (part.UpdatedStream is { } updated)
                _handler.OnPriorityUpdate(updated, part.Priority);
        }

        return isEnd && nghttp3_conn_read_stream(_http, stream, null, 0, 1) is < 0 and var result ? result : data.Length;
    }

    [UnmanagedCallersOnly]
    private static int OnField(nint http, long stream, int token, nint name, nint value, byte flags, nint self, nint unused) => Guard(
        self,
        (stream, name: nghttp3_rcbuf_get_buf(name), value: nghttp3_rcbuf_get_buf(value)),
        static (connection, call) => connection._handler.OnField(call.stream, call.name.Span, call.value.Span));

    [UnmanagedCallersOnly]
    private static int OnHeadEnd(nint http, long stream, int isEnd, nint self, nint unused) =>
        Guard(self, stream, static (connection, stream) => connection._handler.OnHeadEnd(stream));

    [UnmanagedCallersOnly]
    private static int OnBody(nint http, long stream, byte* data, nint length, nint self, nint unused) => Guard(
        self,
        (stream, data: new NativeBytes(data, length)),
        static (connection, call) => connection._handler.OnData(call.stream, call.data.Span));

    [UnmanagedCallersOnly]
    private static int OnRequestEnd(nint http, long stream, nint self, nint unused) =>
        Guard(self, stream, static (connection, stream) => connection._handler.OnRequestEnd(stream));

    [UnmanagedCallersOnly]
    private static int OnBodyAcknowledged(nint http, long stream, long count, nint self, nint unused) =>
        Guard(self, (stream, count), static (connection, call) => connection._handler.OnAcknowledged(call.stream, (int)call.count));

    [UnmanagedCallersOnly]
    private static int OnStopReading(nint http, long stream, Http3Error error, nint self, nint unused) =>
        ngtcp2_conn_shutdown_stream_read(Resolve(self)._quic, 0, stream, error);

    [UnmanagedCallersOnly]
    private static int OnStopWriting(nint http, long stream, Http3Error error, nint self, nint unused) =>
        ngtcp2_conn_shutdown_stream_write(Resolve(self)._quic, 0, stream, error);

    [UnmanagedCallersOnly]
    private static nint OnReadBody(nint http, long stream, NativeBytes* parts, nint count, BodyEnd* end, nint self, nint unused)
    {
        try
        {
            var connection = Resolve(self);
            var part = connection._handler.TakeBody(stream, out *end);
            connection._wasBodyEmpty = part.IsEmpty;
            if (part.IsEmpty)
                return *end == BodyEnd.More ? WouldBlock : 0;
            fixed (byte* start = part)
                *parts = new(start, part.Length);
            return 1;
        }
        catch (Exception error)
        {
            Defer(self, error);
            return Nghttp3.CallbackFailed;
        }
    }
}
