using HaActors.Config;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The per-connection settings of a stats socket client.</summary>
internal sealed class StatsSocketSessionState(PbmLevel level, TimeSpan timeout)
{
    /// <summary>The access level. A client can only lower it.</summary>
    public PbmLevel Level { get; set; } = level;

    /// <summary>The level that the configuration gives the socket.</summary>
    public PbmLevel SocketLevel { get; } = level;

    /// <summary>The idle timeout.</summary>
    public TimeSpan Timeout { get; set; } = timeout;

    /// <summary>True in prompt mode, in which the connection stays open for more commands.</summary>
    public bool Prompts { get; set; }

    /// <summary>The lines that follow a command which ends with two less-than signs; null for any other command.</summary>
    public List<string>? Payload { get; set; }

    public bool IsOver { get; set; }
}
