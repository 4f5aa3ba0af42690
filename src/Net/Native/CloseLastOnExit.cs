namespace HaActors.Net.Native;

/// <summary>
/// Makes the kernel close a socket last when this process dies. The kernel closes descriptors one by one and takes about 20 ms per packet
/// socket, which would delay the detection of the crash by peers, clients and the crash guard. The socket also stays open until this object
/// is disposed.
/// </summary>
/// <remarks>
/// Linux 6.18 closes the lowest descriptor first, so one duplicate has a high number. Linux 7.3 starts with the highest, so another
/// duplicate is in a message that is never read (SCM_RIGHTS, unix(7)), which the kernel frees after all descriptors. If either duplicate
/// cannot be made, the socket may just be closed earlier.
/// </remarks>
internal sealed class CloseLastOnExit(int fd) : IDisposable
{
    // The lowest number for the duplicate descriptor. It is higher than any descriptor that a node opens before its first client connects,
    // and below the usual limit of 1024.
    private const int MinCopyDescriptor = 900;

    private int _copy = FileDescriptor.Duplicate(fd, MinCopyDescriptor);
    private int _mailbox = QueueDescriptors([fd]);

    public void Dispose()
    {
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _mailbox, -1));
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _copy, -1));
    }

    /// <summary>Queues descriptors on a new socket, which keeps them open until it is closed.</summary>
    /// <returns>The socket; negative on failure.</returns>
    public static int QueueDescriptors(ReadOnlySpan<int> descriptors)
    {
        if (!UnixSockets.TryCreatePair(UnixSocketType.Datagram, out var sender, out var mailbox))
            return -1;
        foreach (var fd in descriptors)
            _ = UnixSockets.Send(sender, [], fd);
        _ = FileDescriptor.Close(sender);
        return mailbox;
    }
}
