using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.Net.Native;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The listener of the HAProxy-compatible stats socket.</summary>
/// <param name="Lock">Held while this process owns the socket file. Null for a TCP port.</param>
internal sealed record StatsSocketListener(Socket Socket, IDisposable? Lock) : IDisposable
{
    private const string Key = "ha.admin.haproxy-socket";

    /// <exception cref="IOException">The socket cannot be opened. The message is for the operator.</exception>
    public static StatsSocketListener Open(HaproxySocketSettings settings)
    {
        try
        {
            return settings.Endpoint is UnixDomainSocketEndPoint file
                ? OpenUnixSocket(file, settings)
                : new StatsSocketListener(Listen(settings.Endpoint, ProtocolType.Tcp), null);
        }
        catch (Exception e) when (e is SocketException or UnauthorizedAccessException or LinuxException)
        {
            throw new IOException($"cannot listen on {settings.Endpoint} ({Key}): {e.Message}", e);
        }
    }

    public void Dispose()
    {
        // For a Unix socket, this also deletes the socket file.
        Socket.Dispose();
        Lock?.Dispose();
    }

    /// <summary>Replaces a socket file left by a dead process. Listens only after the mode and group are set.</summary>
    private static StatsSocketListener OpenUnixSocket(UnixDomainSocketEndPoint endpoint, HaproxySocketSettings settings)
    {
        var path = endpoint.ToString();
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        FileStream lockFile;
        try
        {
            lockFile = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException e)
        {
            throw new IOException($"cannot listen on {path} ({Key}): another process is using it", e);
        }

        Socket? socket = null;
        try
        {
            if (File.Exists(path) && !FileOwner.IsSocket(path))
                throw new IOException($"cannot listen on {path} ({Key}): the file exists and is not a socket");
            if (HasListener(endpoint))
                throw new IOException($"cannot listen on {path} ({Key}): another process is using it");
            File.Delete(path);
            socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Bind(endpoint);
            File.SetUnixFileMode(path, settings.Mode);
            if (settings.Group.Length > 0 && !FileOwner.SetGroup(path, settings.Group))
                throw new IOException($"{Key}.group = {settings.Group}: there is no such group on this machine");
            socket.Listen();
            return new StatsSocketListener(socket, lockFile);
        }
        catch
        {
            socket?.Dispose();
            lockFile.Dispose();
            throw;
        }
    }

    /// <summary>Detects a listener that does not use the lock file, such as HAProxy itself.</summary>
    private static bool HasListener(EndPoint endpoint)
    {
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(endpoint);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static Socket Listen(EndPoint endpoint, ProtocolType protocol)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, protocol);
        try
        {
            socket.Bind(endpoint);
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
