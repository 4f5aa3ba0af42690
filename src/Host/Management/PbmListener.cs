using System.Net;
using System.Net.Sockets;
using HaActors.Net.Native;

namespace HaActors.Host.Management;

/// <summary>A listening socket for pbm.</summary>
/// <param name="Lock">Held for as long as a socket file is this process's; null: the kernel itself keeps others out.</param>
internal sealed record PbmListener(Socket Socket, IDisposable? Lock) : IDisposable
{
    private const UnixFileMode Everybody = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <exception cref="SocketException">The address can't be used.</exception>
    public static PbmListener OpenTcp(IPAddress address, int port) => Open(new IPEndPoint(address, port), ProtocolType.Tcp, null);

    /// <summary>
    /// Makes a socket file, and its folder, in place of one that a dead process left. Every account may connect: the kernel says who does, and
    /// <see cref="AccessControl"/> what that one may.
    /// </summary>
    /// <exception cref="IOException">A living process has it, or the folder can't be had.</exception>
    /// <exception cref="UnauthorizedAccessException">This process may not write there.</exception>
    /// <exception cref="SocketException">The path can't be used.</exception>
    public static PbmListener OpenFile(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var held = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        try
        {
            if (new FileInfo(path) is { Exists: true, Length: > 0 } && !FileOwner.IsSocket(path))
                throw new IOException($"{path} exists and is not a socket");
            File.Delete(path);
            var door = Open(new UnixDomainSocketEndPoint(path), ProtocolType.Unspecified, held);
            File.SetUnixFileMode(path, Everybody);
            return door;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        // Deletes a socket's file as well.
        Socket.Dispose();
        Lock?.Dispose();
    }

    private static PbmListener Open(EndPoint place, ProtocolType protocol, IDisposable? held)
    {
        var socket = new Socket(place.AddressFamily, SocketType.Stream, protocol);
        try
        {
            socket.Bind(place);
            socket.Listen();
            return new PbmListener(socket, held);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
