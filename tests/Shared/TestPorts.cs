using System.Net;
using System.Net.Sockets;

namespace HaActors.Tests.Shared;

/// <summary>
/// Hands out loopback ports for future listeners and for ports that must stay closed. The kernel allocates ports from 32768 up
/// (ip_local_port_range), so no connection or other listener takes one of these in the meantime. No port is returned twice.
/// </summary>
internal static class TestPorts
{
    // Test processes that run concurrently start far apart.
    private static int _last = Environment.ProcessId * 97;

    public static int Next()
    {
        while (true)
        {
            var port = 20_000 + (int)((uint)Interlocked.Increment(ref _last) % 12_000);
            try
            {
                // Bind but do not listen: a process that another test starts at this moment gets a copy of the socket, and a listening copy
                // would block the port.
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return port;
            }
            catch (SocketException)
            {
                // The port is in use.
            }
        }
    }

    public static IPEndPoint NextEndpoint() => new(IPAddress.Loopback, Next());
}
