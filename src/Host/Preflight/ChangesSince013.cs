using HaActors.Config;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.14 that are no errors.</summary>
internal sealed class ChangesSince013(ConfigResult read) : ReleaseChanges(read)
{
    protected override Change[] ListChanges() =>
    [
    ];
}
