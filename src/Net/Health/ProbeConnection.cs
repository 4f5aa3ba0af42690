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
}

/// <summary>A probe's connection: a stream with a byte limit that can be upgraded to TLS. Records the probe's progress.</summary>
internal sealed class ProbeConnection : IDisposable
{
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

    /// <summary>Closes with RST, so that nothing stays in TIME_WAIT. The server sees an abort.</summary>
    public void CloseWithReset() => _socket.LingerState = new LingerOption(enable: true, seconds: 0);

    /// <summary>Everything from here on goes through TLS.</summary>
    public async Task StartTlsAsync(TlsClient tls, CancellationToken cancel)
    {
        _progress.Layer = ProbeLayer.Tls;
        (_stream, _progress.Warning) = await tls.HandshakeAsync(_stream, cancel).ConfigureAwait(false);
        _progress.Layer = ProbeLayer.Service;
    }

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
