namespace HaActors.Net.Health.Schedule;

/// <summary>A pooled socket of <see cref="ConnectSocketPool"/>.</summary>
internal sealed class ConnectSocket(int fd, ushort family, int index)
{
    public int Fd => fd;

    public ushort Family => family;

    /// <summary>The epoll token.</summary>
    public int Index => index;

    /// <summary>The check that uses the socket; null if it is idle.</summary>
    public ConnectCheck? Owner { get; set; }

    /// <summary>Whether the socket is registered with epoll. It stays registered until it is closed.</summary>
    public bool IsWatched { get; set; }
}
