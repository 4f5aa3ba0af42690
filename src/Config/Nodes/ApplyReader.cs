using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>The <c>ha.admin.apply</c> block.</summary>
/// <param name="Watch">The minimum time for which a rollout observes each node, 0 s-10 min.</param>
/// <param name="History">The number of revisions to keep, 2-50.</param>
public sealed record RolloutSettings(TimeSpan Watch, int History);

/// <summary>Reads <c>ha.admin.apply</c>.</summary>
internal static class ApplyReader
{
    /// <summary>Returns null if <c>config apply</c> is off.</summary>
    public static RolloutSettings? Read(Section section)
    {
        var isEnabled = section.GetBool("enabled");
        var settings = new RolloutSettings(
            section.GetDuration("watch", TimeSpan.Zero, TimeSpan.FromMinutes(10)), section.GetInt("history", 2, 50));
        section.RejectUnknownKeys();
        return isEnabled ? settings : null;
    }

    public static bool IsEnabledIn(ConfigObject root) => BlockOf(root).GetBool("enabled");

    /// <summary>
    /// The name of the cluster whose revisions the file follows. Null if <c>config apply</c> is off or the name is invalid.
    /// </summary>
    public static string? FindCluster(ConfigObject root) => IsEnabledIn(root) ? ReadClusterName(root) : null;

    /// <summary>Null if the name is invalid.</summary>
    public static string? ReadClusterName(ConfigObject root) =>
        HaOf(root).GetSection("cluster").GetScalar("name") is { } name && Names.IsClusterName(name.Text) ? name.Text : null;

    /// <summary>Creates an error at the key that turns <c>config apply</c> on.</summary>
    public static ConfigError CreateError(ConfigObject root, string rule) =>
        new("ha.admin.apply.enabled", null, rule, BlockOf(root).Find("enabled")!.Source);

    public static void Validate(HostSettings settings, ConfigReadContext reading)
    {
        if (settings is { Admin.Apply: not null, Cluster.IsUnauthenticated: true } && !reading.IsOffline)
        {
            reading.Fail(
                reading.EffectiveValue("ha.admin.apply.enabled")!,
                "needs ha.cluster.key or ha.cluster.tls, because an applied configuration can run programs as root");
        }
    }

    private static Section BlockOf(ConfigObject root) => HaOf(root).GetSection("admin").GetSection("apply");

    private static Section HaOf(ConfigObject root) => new Section(new ConfigReadContext(), root, ReferenceConf.Tree).GetSection("ha");
}
