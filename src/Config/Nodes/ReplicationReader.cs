using HaActors.Net.Model;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.replication</c>.</summary>
internal static class ReplicationReader
{
    public static ReplicationSettings Read(Section section)
    {
        var settings = new ReplicationSettings
        {
            MaxBans = section.GetInt("max-bans", 1, 10_000_000),
            MaxConnections = section.GetInt("max-connections", 0, 1_000_000),
            MaxEvents = section.GetInt("max-events", 100, 1_000_000),
            MaxBacklogBytes = section.GetInt("max-backlog-mb", 1, 1024) << 20,
        };
        section.RejectUnknownKeys();
        return settings;
    }
}
