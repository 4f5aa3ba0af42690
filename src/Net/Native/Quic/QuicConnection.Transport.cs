using System.Runtime.InteropServices;
using System.Security.Cryptography;
using static HaActors.Net.Native.Quic.Nghttp3;
using static HaActors.Net.Native.Quic.Ngtcp2;

namespace HaActors.Net.Native.Quic;

// The callbacks of ngtcp2.
internal sealed unsafe partial class QuicConnection
{
    private static readonly void** TransportCallbacks = CreateTransportCallbacks();

    // The indexes are the positions in ngtcp2_callbacks.
    private static void** CreateTransportCallbacks()
    {
        var table = (void**)NativeMemory.AllocZeroed(40, (nuint)sizeof(nint));
        table[1] = (delegate* unmanaged<nint, PacketId*, nint, int>)&OnClientInitial;
        table[2] = (delegate* unmanaged<nint, Level, long, byte*, nint, nint, int>)&OnCryptoData;
        table[3] = (delegate* unmanaged<nint, nint, int>)&OnHandshakeCompleted;
        table[5] = PacketCipher.Encrypt;
        table[6] = PacketCipher.Decrypt;
        table[7] = PacketCipher.Mask;
        table[8] = (delegate* unmanaged<nint, uint, long, long, byte*, nint, nint, nint, int>)&OnStreamData;
        table[9] = (delegate* unmanaged<nint, long, long, long, nint, nint, int>)&OnStreamAcknowledged;
        table[11] = (delegate* unmanaged<nint, uint, long, long, nint, nint, int>)&OnStreamClosed;
        table[16] = (delegate* unmanaged<byte*, nint, nint, void>)&OnRandom;
        table[17] = (delegate* unmanaged<nint, PacketId*, byte*, nint, nint, int>)&OnNewId;
        table[18] = (delegate* unmanaged<nint, PacketId*, nint, int>)&OnRemoveId;
        table[19] = (delegate* unmanaged<nint, byte*, byte*, nint*, byte*, nint*, byte*, byte*, byte*, nint, nint, int>)&OnUpdateKey;
        table[20] = (delegate* unmanaged<nint, uint, Ngtcp2.Path*, nint, int, nint, int>)&OnPathValidation;
        table[22] = (delegate* unmanaged<nint, long, long, long, nint, nint, int>)&OnStreamReset;
        table[23] = (delegate* unmanaged<nint, long, nint, int>)&OnMaxRequests;
        table[25] = (delegate* unmanaged<nint, long, long, nint, nint, int>)&OnStreamWindow;
        table[29] = table[30] = PacketCipher.Delete;
        table[34] = (delegate* unmanaged<nint, byte*, nint, int>)&OnPathChallenge;
        return table;
    }

    private static QuicConnection Resolve(nint self) => (QuicConnection)GCHandle.FromIntPtr(self).Target!;

    // RFC 9000 section 2.1.
    private static bool IsRequest(long stream) => stream % 4 == 0;

    /// <summary>Runs code that may throw. Both libraries take any result other than 0 for a failure.</summary>
    private static int Guard<T>(nint self, T arguments, Action<QuicConnection, T> action)
    {
        try
        {
            action(Resolve(self), arguments);
            return 0;
        }
        catch (Exception error)
        {
            return Defer(self, error);
        }
    }

    private static int Defer(nint self, Exception error)
    {
        Resolve(self)._fault ??= error;
        return Ngtcp2.CallbackFailed;
    }

    [UnmanagedCallersOnly]
    private static int OnClientInitial(nint quic, PacketId* id, nint self) =>
        Guard(self, *id, static (connection, id) => connection.Tls.InstallInitialKeys(connection._quic, id));

    [UnmanagedCallersOnly]
    private static int OnCryptoData(nint quic, Level level, long offset, byte* data, nint length, nint self)
    {
        try
        {
            return Resolve(self).Tls.TryReceive(level, new(data, (int)length)) ? 0 : CryptoFailed;
        }
        catch (Exception error)
        {
            return Defer(self, error);
        }
    }

    [UnmanagedCallersOnly]
    private static int OnHandshakeCompleted(nint quic, nint self) => Resolve(self).StartHttp();

    // The library reads no stream frames before the handshake is complete, so the following callbacks can rely on nghttp3.
    [UnmanagedCallersOnly]
    private static int OnStreamData(nint quic, uint flags, long stream, long offset, byte* data, nint length, nint self, nint unused)
    {
        const uint fin = 1;     // NGTCP2_STREAM_DATA_FLAG_FIN
        var connection = Resolve(self);
        nint consumed;
        try
        {
            // The result counts all but the body, whose window the handler releases.
            consumed = IsRequest(stream)
                ? nghttp3_conn_read_stream(connection._http, stream, data, length, (int)(flags & fin))
                : connection.ReadControlStream(stream, new(data, (int)length), isEnd: (flags & fin) != 0);
        }
        catch (Exception error)
        {
            Defer(self, error);
            return Ngtcp2.CallbackFailed;
        }

        if (consumed <= 0)
            return connection.FromHttp(consumed);
        ngtcp2_conn_extend_max_offset(quic, consumed);
        return ngtcp2_conn_extend_max_stream_offset(quic, stream, consumed);
    }

    [UnmanagedCallersOnly]
    private static int OnStreamAcknowledged(nint quic, long stream, long offset, long count, nint self, nint unused) =>
        nghttp3_conn_add_ack_offset(Resolve(self)._http, stream, count);

    [UnmanagedCallersOnly]
    private static int OnStreamWindow(nint quic, long stream, long limit, nint self, nint unused) =>
        nghttp3_conn_unblock_stream(Resolve(self)._http, stream);

    [UnmanagedCallersOnly]
    private static int OnMaxRequests(nint quic, long count, nint self)
    {
        nghttp3_conn_set_max_client_streams_bidi(Resolve(self)._http, count);
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int OnStreamReset(nint quic, long stream, long size, long error, nint self, nint unused) =>
        IsRequest(stream) ? Guard(self, stream, static (connection, stream) => connection._handler.OnCancelled(stream)) : 0;

    [UnmanagedCallersOnly]
    private static int OnStreamClosed(nint quic, uint flags, long stream, long error, nint self, nint unused)
    {
        var connection = Resolve(self);
        if (nghttp3_conn_close_stream(connection._http, stream, Http3Error.None) is not (0 or StreamNotFound) and var result)
            return connection.FromHttp(result);
        if (!IsRequest(stream))
            return 0;
        ngtcp2_conn_extend_max_streams_bidi(quic, 1);
        return Guard(self, stream, static (connection, stream) => connection._handler.OnClosed(stream));
    }

    [UnmanagedCallersOnly]
    private static void OnRandom(byte* output, nint length, nint context) => RandomNumberGenerator.Fill(new(output, (int)length));

    [UnmanagedCallersOnly]
    private static int OnPathChallenge(nint quic, byte* output, nint self) =>
        Guard(self, new NativeBytes(output, sizeof(long)), static (_, challenge) => RandomNumberGenerator.Fill(challenge.Span));

    [UnmanagedCallersOnly]
    private static int OnPathValidation(nint quic, uint flags, Ngtcp2.Path* path, nint oldPath, int failure, nint self)
    {
        // The library also probes the path that the client has left.
        if (failure == 0 && ngtcp2_path_eq(path, ngtcp2_conn_get_path(quic)) != 0)
            Resolve(self).Client = *path->Remote;
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int OnNewId(nint quic, PacketId* id, byte* token, nint length, nint self)
    {
        try
        {
            *id = Resolve(self)._ids.AddId(new(token, QuicPackets.ResetTokenLength));
            return 0;
        }
        catch (Exception error)
        {
            return Defer(self, error);
        }
    }

    [UnmanagedCallersOnly]
    private static int OnRemoveId(nint quic, PacketId* id, nint self) =>
        Guard(self, *id, static (connection, id) => connection._ids.RemoveId(id));

    [UnmanagedCallersOnly]
    private static int OnUpdateKey(
        nint quic, byte* nextRead, byte* nextWrite, nint* readKey, byte* readIv, nint* writeKey, byte* writeIv, byte* read, byte* write,
        nint length, nint self)
    {
        try
        {
            var tls = Resolve(self).Tls;
            *readKey = tls.UpdateKey(read, nextRead, (int)length, readIv);
            *writeKey = tls.UpdateKey(write, nextWrite, (int)length, writeIv);
            return 0;
        }
        catch (Exception error)
        {
            return Defer(self, error);
        }
    }
}
