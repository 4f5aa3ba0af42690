using System.Diagnostics;
using System.Net.Sockets;
using HaActors.Host.Admin.Management;

namespace HaActors.Host.Cli;

/// <summary>Finds the release of a running node from its program's files, so that a hung node cannot delay the caller.</summary>
internal static class RunningRelease
{
    /// <summary>Returns MAJOR.MINOR, or null if no node listens on the socket or this account may not inspect it.</summary>
    public static string? Find(string socketPath)
    {
        if (FindProcess(socketPath) is not { } process)
            return null;
        try
        {
            var program = new FileInfo($"/proc/{process}/exe").LinkTarget;
            var version = FileVersionInfo.GetVersionInfo($"{program}.dll");
            return $"{version.FileMajorPart}.{version.FileMinorPart}";
        }
        catch (Exception e) when (e is ArgumentException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns the ID of the process that listens on the socket, or null.</summary>
    public static uint? FindProcess(string socketPath)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
            socket.Connect(new UnixDomainSocketEndPoint(socketPath));
            return Caller.ReadProcessId(socket);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return null;
        }
    }
}
