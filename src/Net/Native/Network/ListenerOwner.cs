using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Linux lets the sockets of one user share a port with SO_REUSEPORT (socket(7)). Listeners therefore do not belong to root,
/// so that another program, such as HAProxy under root, cannot take a share of their clients.
/// </summary>
internal static partial class ListenerOwner
{
    /// <summary>Never given to an account, because it is -1 in 16 bits, yet mapped in a container with the usual 65,536 IDs.</summary>
    public const uint Reserved = 65535;

    /// <summary>Stands for the account of this process.</summary>
    public const uint Unchanged = uint.MaxValue;

    public static uint? Of(int socket) => FileOwner.Of($"/proc/self/fd/{socket}")?.User;

    /// <summary>Needs CAP_CHOWN.</summary>
    public static bool TrySet(int socket, uint user) => fchown(socket, user, Unchanged) == 0;

    /// <summary>Like <see cref="Sockets.Open"/>. Without CAP_CHOWN and CAP_SETUID, the socket belongs to this process's account.</summary>
    public static int OpenSocket(ushort family, uint user)
    {
        var socket = Sockets.Open(family);
        if (socket < 0 || TrySet(socket, user))
            return socket;

        // A new socket gets the file system ID of its thread.
        _ = FileDescriptor.Close(socket);
        var previous = setfsuid(user);
        socket = Sockets.Open(family);
        var errno = Marshal.GetLastSystemError();
        _ = setfsuid(previous);
        Marshal.SetLastSystemError(errno);
        return socket;
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int fchown(int fd, uint user, uint group);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial uint setfsuid(uint user);
}
