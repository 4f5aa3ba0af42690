using HaActors.Config;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.13 that are no errors.</summary>
internal sealed class ChangesSince012(ConfigResult read) : ReleaseChanges("0.12", read)
{
    protected override Change[] ListChanges() =>
    [
        .. ListAccessChanges(),
        .. ListDatabaseChanges(),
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
