using System.Net.Sockets;
using HaActors.Net.Upgrade;

namespace HaActors.Host.Cli;

/// <summary>
/// <c>haactors node</c> without arguments. Units and scripts start a node with it, but an operator who types it expects the table of nodes.
/// </summary>
internal static class BareNodeCommand
{
    public static bool StartsNode()
    {
        if (Console.IsInputRedirected || Console.IsOutputRedirected)
            return true;
        if (Environment.GetEnvironmentVariable(ProgramSwitch.Variable) is not null)
            return true;
        return File.Exists(CommonOptions.DefaultConfig) && !IsListening(CommonOptions.DefaultSocket);
    }

    /// <summary>False for a socket file that a killed node has left behind.</summary>
    public static bool IsListening(string path)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode is SocketError.AccessDenied or SocketError.WouldBlock;
        }
    }
}
