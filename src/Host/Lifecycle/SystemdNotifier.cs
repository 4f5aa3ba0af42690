using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports this node's state to systemd with datagrams, like sd_notify(3).</summary>
/// <param name="socketName">The socket's path, or @ followed by its abstract name. Null or empty turns notifications off.</param>
internal sealed partial class SystemdNotifier(string? socketName, ILogger? logger = null)
{
    private readonly ILogger _logger = logger ?? NullLogger.Instance;

    /// <summary>Uses NOTIFY_SOCKET, which systemd sets if it started this process.</summary>
    public static SystemdNotifier FromEnvironment(ILogger logger) => new(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), logger);

    /// <summary>Reports that startup or a reload has finished.</summary>
    public void NotifyReady() => Send("READY=1");

    /// <summary>Makes systemd wait at least that much longer for the start, even if TimeoutStartSec has passed.</summary>
    public void NotifyProgress(TimeSpan time) => Send($"EXTEND_TIMEOUT_USEC={(long)time.TotalMicroseconds}");

    public void NotifyReloading() => Send("RELOADING=1");

    /// <param name="timeout">How long the stop may take. systemd waits that long, even if TimeoutStopSec is shorter.</param>
    public void NotifyStopping(TimeSpan timeout) => Send($"STOPPING=1\nEXTEND_TIMEOUT_USEC={(long)timeout.TotalMicroseconds}");

    /// <summary>Restarts the timer of WatchdogSec.</summary>
    public void NotifyAlive() => Send("WATCHDOG=1");

    private void Send(string state)
    {
        if (string.IsNullOrEmpty(socketName))
            return;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTimeout = 1000;
            var name = socketName[0] == '@' ? $"\0{socketName[1..]}" : socketName;
            socket.SendTo(Encoding.ASCII.GetBytes(state), new UnixDomainSocketEndPoint(name));
        }
        catch (SocketException e)
        {
            LogSendFailed(_logger, state.ReplaceLineEndings(" "), e.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Cannot send {State} to systemd: {Reason}")]
    private static partial void LogSendFailed(ILogger logger, string state, string reason);
}
