using System.Net.Security;
using System.Net.Sockets;

namespace HaActors.Net.Health;

/// <summary>The layer that a probe has reached; a failure is counted against it (the digit in HAProxy's codes).</summary>
internal enum ProbeLayer
{
    /// <summary>Connecting.</summary>
    Connection = 4,

    /// <summary>In the TLS handshake.</summary>
    Tls = 6,

    /// <summary>In the application protocol.</summary>
    Service = 7,
}

/// <summary>The progress of one probe run.</summary>
internal sealed class ProbeProgress
{
    public ProbeLayer Layer { get; set; } = ProbeLayer.Connection;

    /// <summary>A warning that is shown to the operator even if the probe succeeds; empty for none.</summary>
    public string Warning { get; set; } = "";

    /// <inheritdoc cref="ProbeResult.Primary"/>
    public PrimaryClaim? Primary { get; set; }

    /// <inheritdoc cref="ProbeResult.ReplicationSource"/>
    public string? ReplicationSource { get; set; }

    /// <inheritdoc cref="ProbeResult.IsOutsideGroup"/>
    public bool IsOutsideGroup { get; set; }

    /// <inheritdoc cref="ProbeResult.Upstreams"/>
    public string? Upstreams { get; set; }

    public LoginRefusal? Refusal { get; set; }

    public SeenCertificate? Certificate { get; set; }

    /// <inheritdoc cref="ProbeResult.LacksGroupGrant"/>
    public bool LacksGroupGrant { get; set; }

    /// <summary>Describes a reply that the probe has skipped while it waits for another. It replaces the text of a timeout.</summary>
    public string? Unexpected { get; set; }

    /// <inheritdoc cref="ProbeResult.DemandsStartTls"/>
    public bool DemandsStartTls { get; set; }

    public GaleraState? Galera { get; set; }

    public PairState? Pair { get; set; }

    /// <inheritdoc cref="ProbeResult.IsLagging"/>
    public bool IsLagging { get; set; }

    /// <inheritdoc cref="ProbeResult.LacksStatusGrant"/>
    public bool LacksStatusGrant { get; set; }

    /// <inheritdoc cref="ProbeResult.IsRateLimited"/>
    public bool IsRateLimited { get; set; }

    /// <inheritdoc cref="ProbeResult.IsPortClosed"/>
    public bool IsPortClosed { get; set; }

    /// <inheritdoc cref="ProbeResult.IsLastResort"/>
    public bool IsLastResort { get; set; }
}

/// <summary>A probe's connection: a stream with a byte limit that can be upgraded to TLS. Records the probe's progress.</summary>
internal sealed class ProbeConnection : IDisposable
{
    private const int DiscardBufferSize = 4096;

    private readonly Socket _socket;
    private readonly ProbeProgress _progress;
    private Stream _stream;

    /// <param name="socket">A connected socket. This object takes ownership.</param>
    public ProbeConnection(Socket socket, ProbeProgress progress)
    {
        (_socket, _progress, _stream) = (socket, progress, new LimitedStream(socket));
        progress.Layer = ProbeLayer.Service;
    }

    /// <summary>The negotiated TLS version, such as "Tls13"; empty without TLS.</summary>
    public string TlsVersion => _stream is SslStream tls ? tls.SslProtocol.ToString() : "";

    public bool IsUnixSocket => _socket.AddressFamily == AddressFamily.Unix;

    public Stream Stream => _stream;

    public ProbeProgress Progress => _progress;

    /// <summary>
    /// The protocol's last message, after which the server closes the connection. Empty if the server closes it unasked; null if the client
    /// closes first. Set it as soon as the protocol allows the message, so that it also follows a negative reply.
    /// </summary>
    public byte[]? QuitMessage { get; set; }

    /// <summary>Closes with RST, so that nothing stays in TIME_WAIT. The server sees an abort.</summary>
    public void CloseWithReset()
    {
        _socket.LingerState = new LingerOption(enable: true, seconds: 0);
        Dispose();
    }

    /// <summary>
    /// Ends the session as a regular client does. Servers log a missing quit message or close_notify, and the RST that unread data causes.
    /// Never throws.
    /// </summary>
    public async Task CloseAsync(TimeSpan limit, TimeProvider time)
    {
        if (_socket.SafeHandle.IsClosed)
            return;

        using var timeout = new CancellationTokenSource(limit, time);
        try
        {
            if (QuitMessage is { Length: > 0 })
                await SendAsync(QuitMessage, timeout.Token).ConfigureAwait(false);
            if (QuitMessage is not null)
                await _stream.CopyToAsync(Stream.Null, DiscardBufferSize, timeout.Token).ConfigureAwait(false);
            if (_stream is SslStream tls)
                await tls.ShutdownAsync().WaitAsync(timeout.Token).ConfigureAwait(false);
            if (QuitMessage is null)
            {
                _socket.Shutdown(SocketShutdown.Send);
                await _stream.CopyToAsync(Stream.Null, DiscardBufferSize, timeout.Token).ConfigureAwait(false);
            }
        }
        catch (Exception)
        {
            // The probe already has its result.
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Everything from here on goes through TLS.</summary>
    public async Task StartTlsAsync(TlsClient tls, CancellationToken cancel)
    {
        _progress.Layer = ProbeLayer.Tls;
        _stream = await tls.HandshakeAsync(_stream, _progress, cancel).ConfigureAwait(false);
        _progress.Layer = ProbeLayer.Service;
    }

    /// <inheritdoc cref="ProbeProgress.Unexpected"/>
    public void NoteUnexpected(string? text) => _progress.Unexpected = text;

    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel) => _stream.WriteAsync(bytes, cancel);

    /// <returns>Bytes read; 0 at the end of the stream.</returns>
    /// <exception cref="ProbeFailure">The connection's byte limit was reached, with or without TLS.</exception>
    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancel)
    {
        try
        {
            return await _stream.ReadAsync(buffer, cancel).ConfigureAwait(false);
        }
        catch (IOException error) when (error.InnerException is ProbeFailure failure)
        {
            // SslStream wraps exceptions from the underlying stream, so rethrow the original one.
            throw failure;
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
    }
}
