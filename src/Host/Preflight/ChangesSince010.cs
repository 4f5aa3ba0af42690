using HaActors.Config;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.11.</summary>
internal sealed class ChangesSince010(ConfigResult read) : ReleaseChanges("0.10", read)
{
    protected override Change[] ListChanges() => [];
}
