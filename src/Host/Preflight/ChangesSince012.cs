using HaActors.Config;
using HaActors.Net.Steering;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.13 that are no errors.</summary>
internal sealed class ChangesSince012(ConfigResult read) : ReleaseChanges("0.12", read)
{
    protected override Change[] ListChanges() =>
    [
        .. ListAccessChanges(),
        .. ListDatabaseChanges(),
        .. ListVipChanges(),
        .. ListMailChanges(),
        .. ListSiteChanges(),
        .. ListFileChanges(),
        .. ListStatusChanges(),
        .. ListLimitChanges(),
    ];

    private Change[] ListAccessChanges() =>
    [
    ];

    private Change[] ListDatabaseChanges() =>
    [
    ];

    private Change[] ListVipChanges() =>
    [
        new(
            DatabasePorts.Of(Services).Keys.Order(StringComparer.Ordinal).Select(vip => $"VIP {vip}"),
            "a move now resets the sessions of another program's database; if two machines may take writes, write drain-timeout = 5m"),
        new(
            Backends(backend => Services.Frontends.Any(each => each is { Kernel: not null, Binds: [_, ..] } && each.Backend == backend.Name)
                && backend.Servers.Any(server => server.Health is { ShutdownSessions: false, KeepsSessions: false })),
            "mode kernel now resets the TCP connections to a silent host; to keep them, write on-marked-down = none"),
    ];

    private Change[] ListMailChanges() =>
    [
    ];

    private Change[] ListSiteChanges() =>
    [
    ];

    private Change[] ListFileChanges() =>
    [
    ];

    private Change[] ListStatusChanges() =>
    [
    ];

    private Change[] ListLimitChanges() =>
    [
    ];
}
