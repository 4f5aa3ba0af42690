using HaActors.Config;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.12.</summary>
internal sealed class ChangesSince011(ConfigResult read) : ReleaseChanges("0.11", read)
{
    protected override Change[] ListChanges() =>
    [
    ];
}
