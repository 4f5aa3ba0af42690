using System.Net.Sockets;

namespace HaActors.Net.Health;

/// <summary>A socket stream that fails after a fixed number of received bytes. It bounds what a probe reads, with or without TLS.</summary>
internal sealed class LimitedStream(Socket socket) : Stream
{
    /// <summary>The limit for a whole connection. It is larger than any real response head, greeting or certificate chain.</summary>
    public const int MaxBytes = 64 * 1024;

    private readonly NetworkStream _inner = new(socket, ownsSocket: false);
    private int _remaining = MaxBytes;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public void RaiseLimit(int bytes) => _remaining += bytes;

    /// <exception cref="ProbeFailure">More than <see cref="MaxBytes"/> bytes were received.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancel = default)
    {
        if (_remaining == 0)
            throw ProbeFailure.Malformed($"the response exceeds {MaxBytes / 1024} kB");
        var received = await _inner.ReadAsync(buffer[..Math.Min(buffer.Length, _remaining)], cancel).ConfigureAwait(false);
        _remaining -= received;
        return received;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancel = default) =>
        _inner.WriteAsync(buffer, cancel);

    public override Task FlushAsync(CancellationToken cancel) => Task.CompletedTask;

    public override void Flush()
    {
    }

    // Synchronous reads are not supported, because a probe must never block a thread.
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _inner.Dispose();
        base.Dispose(disposing);
    }
}
