using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using HaActors.Net.Native.Network;
using static HaActors.Net.Native.Quic.Nghttp3;
using static HaActors.Net.Native.Quic.Ngtcp2;

namespace HaActors.Net.Native.Quic;

/// <summary>
/// The server's side of one HTTP/3 connection: ngtcp2, nghttp3 and OpenSSL, joined. An exception in a callback fails the connection, and
/// is thrown again once the library has returned. Reused for successive connections. Used by one thread.
/// </summary>
internal sealed unsafe partial class QuicConnection(IQuicHandler handler, IPacketIdSource ids, int maxHeadSize)
{
    public const int MaxRequests = 100;

    private const long Millisecond = 1_000_000;
    private const long IdleTimeout = 120_000 * Millisecond;

    // Below the 30 s after which browsers and many NAT devices forget a silent connection.
    private const ulong PingInterval = 10_000 * Millisecond;

    // The receive windows. They grow while the reader keeps up.
    private const int StreamWindow = 128 << 10, MaxStreamWindow = 3 << 20, Window = 256 << 10, MaxWindow = 4 << 20;

    // HTTP/3 needs three streams of each side. Clients may open more to test that unknown kinds are ignored.
    private const int MaxControlStreams = 8;
    private const int MaxClientIds = 4;

    private readonly IQuicHandler _handler = handler;
    private readonly IPacketIdSource _ids = ids;
    private nint _quic;
    private nint _http;
    private CountingAllocator* _memory;
    private GCHandle _self;
    private Pacer _pacer;
    private CloseReason? _failure;
    private Exception? _fault;

    public QuicTls Tls { get; } = new();

    public Pacer Pacer => _pacer;

    public QuicState State { get; private set; }

    public bool IsEstablished => _http != 0;

    /// <summary>The address of the handshake, or the latest one at which the client has proved to receive.</summary>
    public SocketName Client { get; private set; }

    /// <summary>The bytes that ngtcp2 and nghttp3 hold.</summary>
    public int AllocatedBytes => _memory is null ? 0 : (int)_memory->Bytes;

    /// <summary>The milliseconds until <see cref="HandleTimers"/> is due.</summary>
    public long TimeUntilTimer => Math.Max(0, (long)(ngtcp2_conn_get_expiry(_quic) / Millisecond) - (Now / Millisecond));

    // Nanoseconds on Linux.
    private static long Now => Stopwatch.GetTimestamp();

    /// <param name="tls">A new server connection of OpenSSL, which this object frees.</param>
    public void Open(nint tls, InitialPacket initial, DatagramPath ends)
    {
        const int retryToken = 1;       // NGTCP2_TOKEN_TYPE_RETRY
        State = QuicState.Open;
        _pacer = default;
        Client = ends.Remote;
        Tls.Begin(tls);
        _self = GCHandle.Alloc(this);
        _memory = CountingAllocator.Create();
        var parameters = CreateParameters(initial);
        var id = _ids.AddId(new(parameters.ResetToken, QuicPackets.ResetTokenLength));
        var path = new Ngtcp2.Path(&ends);
        Ngtcp2.Settings settings;
        ngtcp2_settings_default_versioned(Ngtcp2.SettingsVersion, &settings);
        settings.Now = Now;
        settings.MaxWindow = MaxWindow;
        settings.MaxStreamWindow = MaxStreamWindow;
        fixed (byte* token = initial.Token)
        {
            // A token lifts the amplification limit, so the library gets only a valid one.
            if (initial.Original is not null)
            {
                settings.Token = new(token, initial.Token.Length);
                settings.TokenType = retryToken;
            }

            nint created;
            Check(ngtcp2_conn_server_new_versioned(
                &created, &initial.Source, &id, &path, QuicPackets.Version, Ngtcp2.CallbacksVersion, TransportCallbacks,
                Ngtcp2.SettingsVersion, &settings, ParametersVersion, &parameters, _memory, GCHandle.ToIntPtr(_self)));
            _quic = created;
        }
    }

    public void Read(ReadOnlySpan<byte> datagram, DatagramPath ends)
    {
        if (State != QuicState.Open)
            return;
        var path = new Ngtcp2.Path(&ends);
        fixed (byte* start = datagram)
            OnResult(ngtcp2_conn_read_pkt_versioned(_quic, &path, PacketInfoVersion, 0, start, datagram.Length, Now));
    }

    public void HandleTimers()
    {
        if (State == QuicState.Open)
            OnResult(ngtcp2_conn_handle_expiry(_quic, Now));
    }

    public void SetKeepAlive(bool isOn) => ngtcp2_conn_set_keep_alive_timeout(_quic, isOn ? PingInterval : ulong.MaxValue);

    /// <summary>Sends what the congestion window and the <see cref="Pacer"/> allow.</summary>
    public void Write(DatagramSender sender)
    {
        var now = Now;
        var knownSize = ngtcp2_conn_get_path_max_tx_udp_payload_size(_quic);
        Congestion congestion;
        ngtcp2_conn_get_conn_info_versioned(_quic, Congestion.Version, &congestion);
        _pacer.Refill(now, (long)congestion.Window, congestion.RoundTrip, isSlowStart: congestion.Window < congestion.SlowStartEnd);
        while (State == QuicState.Open)
        {
            DatagramPath ends = default;
            var length = _pacer.IsExhausted ? 0 : WritePacket(sender.Next, &ends, now);
            if (length <= 0)
            {
                sender.Flush();
                OnResult(length);
                return;
            }

            _pacer.Spend(length);
            sender.Add(length, ends);
            // A probe for a larger size may not fit the path, and must not take other packets with it.
            if (length > knownSize)
                sender.Flush();
        }
    }

    /// <summary>Tells the client that the connection ends, unless it knows, and frees everything. Works in any state.</summary>
    /// <param name="error">Applies unless the connection has failed by itself.</param>
    public void Close(DatagramSender sender, Http3Error error)
    {
        if (Tls.HasInitialKeys && State is QuicState.Open or QuicState.Failed)
        {
            DatagramPath ends = default;
            var path = new Ngtcp2.Path(&ends);
            var reason = _failure ?? new CloseReason(isOfApplication: true, (ulong)error);
            fixed (byte* output = sender.Next)
            {
                var length = ngtcp2_conn_write_connection_close_versioned(
                    _quic, &path, PacketInfoVersion, 0, output, DatagramSender.MaxSize, &reason, Now);
                sender.Send((int)length, ends);
            }
        }

        nghttp3_conn_del(_http);
        ngtcp2_conn_del(_quic);
        Tls.End();
        NativeMemory.Free(_memory);
        if (_self.IsAllocated)
            _self.Free();
        State = QuicState.Dropped;
        _quic = _http = 0;
        _memory = null;
        Array.Clear(_controlReaders);
        _failure = null;
        _fault = null;
    }

    private static Parameters CreateParameters(in InitialPacket initial)
    {
        Parameters parameters;
        ngtcp2_transport_params_default_versioned(ParametersVersion, &parameters);
        parameters.OriginalId = initial.Original ?? initial.Destination;
        parameters.HasOriginalId = parameters.HasResetToken = 1;
        parameters.RetryId = initial.Destination;
        parameters.HasRetryId = (byte)(initial.Original is null ? 0 : 1);
        parameters.RequestWindow = parameters.ControlWindow = StreamWindow;
        parameters.Window = Window;
        parameters.MaxRequests = MaxRequests;
        parameters.MaxControlStreams = MaxControlStreams;
        parameters.IdleTimeout = IdleTimeout;
        parameters.MaxDatagramSize = DatagramReceiver.MaxSize;
        parameters.MaxClientIds = MaxClientIds;
        return parameters;
    }

    /// <summary>Fills a packet from as many streams as fit. Returns its length, 0 if nothing can be sent, or an error.</summary>
    private int WritePacket(Span<byte> packet, DatagramPath* ends, long now)
    {
        const int maxParts = 8;
        const uint more = 1, fin = 2;       // NGTCP2_WRITE_STREAM_FLAG_*
        var parts = stackalloc NativeBytes[maxParts];
        var path = new Ngtcp2.Path(ends);
        while (true)
        {
            long stream = -1;
            var isEnd = 0;
            nint count = 0, taken = -1, result;
            if (IsEstablished && ngtcp2_conn_get_max_data_left(_quic) > 0)
                count = TakeStreamData(&stream, &isEnd, parts, maxParts);
            if (count < 0)
                return FromHttp(count);
            var flags = isEnd == 0 ? more : more | fin;
            fixed (byte* output = packet)
            {
                result = ngtcp2_conn_writev_stream_versioned(
                    _quic, &path, PacketInfoVersion, 0, output, packet.Length, &taken, flags, stream, parts, count, now);
            }

            if (taken >= 0 && FromHttp(nghttp3_conn_add_write_offset(_http, stream, taken)) is < 0 and var error)
                return error;
            switch (result)
            {
                case StreamBlocked:
                    nghttp3_conn_block_stream(_http, stream);
                    break;
                case StreamShut:
                    nghttp3_conn_shutdown_stream_write(_http, stream);
                    if (IsRequest(stream))
                        _handler.OnCancelled(stream);
                    break;
                case not WriteMore:
                    return (int)result;
            }
        }
    }

    private void OnResult(int result)
    {
        const ulong firstAlertCode = 0x100;
        if (result == 0)
            return;
        State = result switch
        {
            Draining => QuicState.ClosedByPeer,
            IdleClose => QuicState.TimedOut,
            Drop => QuicState.Dropped,
            Retry => QuicState.NeedsRetry,
            _ => QuicState.Failed,
        };
        var code = Tls.Alert != 0 ? firstAlertCode + Tls.Alert : ngtcp2_err_infer_quic_transport_error_code(result);
        _failure ??= new CloseReason(isOfApplication: false, code);
        if (_fault is not null)
            ExceptionDispatchInfo.Throw(_fault);
    }

    /// <summary>Turns a result of nghttp3 into one of ngtcp2.</summary>
    private int FromHttp(nint result)
    {
        if (result >= 0)
            return 0;
        _failure ??= new CloseReason(isOfApplication: true, nghttp3_err_infer_quic_app_error_code((int)result));
        return Ngtcp2.CallbackFailed;
    }
}
