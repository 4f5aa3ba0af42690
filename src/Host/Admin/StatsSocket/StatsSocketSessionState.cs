using HaActors.Config;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The per-connection settings of a stats socket client.</summary>
/// <param name="granted">Lazy, because identifying a TCP client is slow and most clients only read.</param>
internal sealed class StatsSocketSessionState(Lazy<PbmLevel> granted, TimeSpan timeout)
{
    private PbmLevel? _lowered;

    /// <summary>The access level. A client can only lower it.</summary>
    public PbmLevel Level
    {
        get => _lowered ?? SocketLevel;
        set => _lowered = value;
    }

    /// <summary>The level with which the connection began.</summary>
    public PbmLevel SocketLevel => granted.Value;

    /// <summary>The idle timeout.</summary>
    public TimeSpan Timeout { get; set; } = timeout;

    /// <summary>True in prompt mode, in which the connection stays open for more commands.</summary>
    public bool Prompts { get; set; }

    /// <summary>The lines that follow a command which ends with two less-than signs; null for any other command.</summary>
    public List<string>? Payload { get; set; }

    public bool IsOver { get; set; }

    public bool Permits(PbmLevel level) => level <= PbmLevel.User || level <= Level;
}
