using System.Net.Sockets;

namespace HaActors.Proxy.Tests.Core;

/// <summary>A connection that splits its reads and writes at random, and may reset itself after a random number of them.</summary>
internal sealed class ChoppyStream : NetworkStream
{
    private readonly Random _reads;
    private readonly Random _writes;
    private int _callsLeft;

    public ChoppyStream(Socket socket, int seed, bool aborts)
        : base(socket, ownsSocket: true)
    {
        socket.NoDelay = true;
        _reads = new Random(seed);
        _writes = new Random(_reads.Next());
        _callsLeft = aborts && _reads.Next(2) == 0 ? NextSize(_reads, 9) : int.MaxValue;
    }

    /// <summary>Returns a number from 1 to 2^bits, with every order of magnitude equally likely.</summary>
    public static int NextSize(Random random, int bits) => 1 + random.Next(1 << random.Next(bits + 1));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        base.ReadAsync(buffer[..NextPart(_reads, buffer.Length)], cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var part = NextPart(_writes, buffer.Length);
            await base.WriteAsync(buffer[..part], cancellationToken);
            buffer = buffer[part..];
        }
    }

    private int NextPart(Random random, int max)
    {
        if (Interlocked.Decrement(ref _callsLeft) >= 0)
            return Math.Min(max, NextSize(random, 17));
        Socket.Close(timeout: 0);
        throw new IOException("the test has reset the connection");
    }
}
