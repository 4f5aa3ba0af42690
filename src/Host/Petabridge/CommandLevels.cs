using HaActors.Host.Config;

namespace HaActors.Host.Petabridge;

/// <summary>Which commands a level may run; the levels are those of HAProxy's statistics socket.</summary>
internal static class CommandLevels
{
    /// <summary>They tell how things are, and nothing of clients and files: what the status pages show, and why.</summary>
    private static readonly string[] User =
    [
        "status show",
        "cluster show", "vip show", "vip explain", "vip plan", "node show", "lb show", "health show", "events tail", "track show", "certificate show", "limit show", "counters show",
    ];

    private static readonly string[] Operator = [.. User, "lb sessions", "lb table", "ban show", "config show"];

    /// <summary>PALETTE COMMAND each; an asterisk stands for all, also those that are not thought of yet.</summary>
    public static IReadOnlyList<string> Of(PbmLevel level) => level switch
    {
        PbmLevel.None => [],
        PbmLevel.User => User,
        PbmLevel.Operator => Operator,
        _ => ["*"],
    };
}
