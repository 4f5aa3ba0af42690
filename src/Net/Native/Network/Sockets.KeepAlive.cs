namespace HaActors.Net.Native.Network;

internal static unsafe partial class Sockets
{
    private const int KeepIdle = 4;             // TCP_KEEPIDLE, include/uapi/linux/tcp.h
    private const int KeepInterval = 5;         // TCP_KEEPINTVL
    private const int KeepCount = 6;            // TCP_KEEPCNT
    private const int UserTimeout = 18;         // TCP_USER_TIMEOUT
    private const int ShortKeepAliveSeconds = 5;

    /// <summary>Fails an idle connection if its peer misses five probes, one per second. Does nothing on a Unix socket.</summary>
    public static void StartShortKeepAlive(int fd)
    {
        const int Retransmits = 2;      // tcpi_retransmits
        var info = stackalloc byte[Retransmits + 1];
        uint size = Retransmits + 1;
        if (getsockopt(fd, LevelTcp, Info, info, &size) != 0)
            return;

        SetKeepAlive(fd, true);
        SetOption(fd, LevelTcp, KeepInterval, 1);
        SetOption(fd, LevelTcp, KeepCount, ShortKeepAliveSeconds);
        SetOption(fd, LevelTcp, KeepIdle, ShortKeepAliveSeconds);
        // Unacknowledged data suspends the probes. On other connections, this timeout would also hit a peer that only reads slowly.
        if (info[Retransmits] > 0)
            SetOption(fd, LevelTcp, UserTimeout, 2 * ShortKeepAliveSeconds * 1000);
    }

    /// <summary>True if <see cref="StartShortKeepAlive"/> would have failed the connection, but for a longer user timeout.</summary>
    public static bool HasMissedShortKeepAlive(int fd)
    {
        const int Retransmits = 2, Probes = 3;      // the bytes tcpi_retransmits and tcpi_probes
        const int LastAck = 14;                     // tcpi_last_ack_recv, in milliseconds
        var info = stackalloc uint[LastAck + 1];
        uint size = (LastAck + 1) * sizeof(uint);
        return getsockopt(fd, LevelTcp, Info, info, &size) == 0
            && info[LastAck] >= 2 * ShortKeepAliveSeconds * 1000
            && (((byte*)info)[Retransmits] > 0 || ((byte*)info)[Probes] >= ShortKeepAliveSeconds);
    }

    /// <summary>Sets how long the kernel repeats unacknowledged data or a FIN, also after the socket is closed.</summary>
    public static void SetUserTimeout(int fd, TimeSpan time) => SetOption(fd, LevelTcp, UserTimeout, (int)time.TotalMilliseconds);

    /// <param name="keepsDefault">True to continue with the system's keepalive timing.</param>
    public static void StopShortKeepAlive(int fd, bool keepsDefault)
    {
        var value = 0;
        if (setsockopt(fd, LevelTcp, UserTimeout, &value, sizeof(int)) != 0)
            return;

        SetKeepAlive(fd, keepsDefault);
        if (keepsDefault)
            RestoreKeepAliveTiming(fd);
    }

    /// <summary>Fails a connection a minute after its idle time if the peer misses all probes. Accepted sockets inherit this.</summary>
    /// <param name="idle">Zero for the system's timing.</param>
    public static void SetKeepAliveTiming(int fd, TimeSpan idle)
    {
        const int IntervalSeconds = 10, Probes = 6;
        if (idle == TimeSpan.Zero)
        {
            RestoreKeepAliveTiming(fd);
            return;
        }

        SetOption(fd, LevelTcp, KeepIdle, (int)Math.Ceiling(idle.TotalSeconds));
        SetOption(fd, LevelTcp, KeepInterval, IntervalSeconds);
        SetOption(fd, LevelTcp, KeepCount, Probes);
    }

    // The options have no value for "default", so they are copied from a new socket.
    private static void RestoreKeepAliveTiming(int fd)
    {
        var value = 0;
        var fresh = Open(SocketName.FamilyIPv4);
        if (fresh < 0)
            return;
        for (var option = KeepIdle; option <= KeepCount; option++)
        {
            uint size = sizeof(int);
            if (getsockopt(fresh, LevelTcp, option, &value, &size) == 0)
                _ = setsockopt(fd, LevelTcp, option, &value, size);
        }

        _ = FileDescriptor.Close(fresh);
    }
}
