using HaActors.Config;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.8.</summary>
internal sealed class ChangesSince07(ConfigResult read) : ReleaseChanges("0.7", read)
{
    protected override Change[] ListChanges() => [];
}
