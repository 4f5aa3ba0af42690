using HaActors.Net.Native;

namespace HaActors.Proxy.Broker;

/// <summary>A pair of sockets that carries the reply to one request at a time. The request includes the sender.</summary>
internal readonly record struct ReplyChannel(int Receiver, int Sender)
{
    public void Close() => FileDescriptor.CloseAll([Receiver, Sender]);
}

/// <summary>
/// Keeps the channels of answered requests for reuse. The worker holds both ends, so a lost request does not end its channel, and the
/// receiver has a timeout instead. Thread-safe, but takes a lock, so event loops do not use it.
/// </summary>
internal sealed class ReplyChannels
{
    private const int MaxIdle = 8;
    private const int TimeoutSeconds = 1;

    private readonly Lock _lock = new();
    private readonly Stack<ReplyChannel> _idle = [];

    /// <summary>Returns null if descriptors have run out.</summary>
    public ReplyChannel? Rent()
    {
        lock (_lock)
        {
            if (_idle.TryPop(out var idle))
                return idle;
        }

        // In a stream, the rest of an oversized reply would be read as the next reply.
        if (!UnixSockets.TryCreatePair(UnixSocketType.SequencedPackets, out var receiver, out var sender))
            return null;
        UnixSockets.SetReceiveTimeout(receiver, TimeoutSeconds);
        return new ReplyChannel(receiver, sender);
    }

    /// <param name="isAnswered">False closes the channel, because a late reply would reach the next request.</param>
    public void Return(ReplyChannel channel, bool isAnswered)
    {
        lock (_lock)
        {
            if (isAnswered && _idle.Count < MaxIdle)
            {
                _idle.Push(channel);
                return;
            }
        }

        channel.Close();
    }
}
