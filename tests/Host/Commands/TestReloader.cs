using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands;

internal static class TestReloader
{
    /// <summary>A reloader for a small configuration whose file no longer exists.</summary>
    public static Reloader Create() =>
        new(ConfigSource.FromFile("node.conf"), TestConfig.Text(TestConfig.Node + TestConfig.App), () => TestConfig.Machine);
}
