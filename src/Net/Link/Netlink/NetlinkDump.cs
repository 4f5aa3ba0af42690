using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Netlink;

/// <summary>Runs a netlink dump request.</summary>
internal static class NetlinkDump
{
    /// <summary>Sends the request in the buffer and passes each reply to a callback. The buffer is reused for the replies.</summary>
    /// <param name="end">The end of the request, which is complete except for its length field.</param>
    /// <param name="replyType">The message type of the replies. Other types are skipped.</param>
    /// <param name="name">The request's name, for errors.</param>
    /// <exception cref="LinuxException">The kernel rejected the request.</exception>
    public static void Read(NetlinkSocket socket, byte[] buffer, int end, ushort replyType, string name, Action<ReadOnlySpan<byte>> read)
    {
        if (TryRead(socket, buffer.AsSpan(0, end), buffer, replyType, read) is var errno and not 0)
            throw new LinuxException(name, errno);
    }

    /// <summary>Like <see cref="Read"/>, for any request.</summary>
    /// <returns>0, or errno.</returns>
    public static int TryRead(NetlinkSocket socket, Span<byte> request, byte[] buffer, ushort replyType, Action<ReadOnlySpan<byte>> read)
    {
        NetlinkMessage.End(request, request.Length);
        var errno = socket.Send(request);
        if (errno != 0)
            return errno;
        for (var length = socket.Receive(buffer); length > 0; length = socket.Receive(buffer))
        {
            ReadOnlySpan<byte> datagram = buffer.AsSpan(0, length);
            while (NetlinkMessage.TryReadNext(ref datagram, out var type, out var body))
            {
                if (type == NetlinkMessage.Error && NetlinkMessage.ReadErrno(body) is var error and not 0)
                    return error;
                if (type == replyType)
                    read(body);
            }
        }

        return 0;
    }
}
