using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Commands;

namespace HaActors.Host.Upgrade;

/// <summary>
/// Lets an upgrade make the changes that turn a single machine into the first node of a cluster: an interface, a key and the first VIP. A
/// reload cannot make all of them, and the kernel holds no state that depends on them.
/// Property names are part of the handoff's format.
/// </summary>
/// <param name="Previous">The configuration that the previous program needs again if the new one cannot start.</param>
/// <param name="HadKey">If false, the previous program must ignore the new key file.</param>
internal sealed record ClusterFounding(string Previous, bool HadKey)
{
    /// <summary>Returns null unless the node's file has such changes, and no others.</summary>
    public static ClusterFounding? Find(Reloader reloader)
    {
        var current = reloader.Current;
        var (next, errors) = reloader.Validate(reloader.Source);
        if (next.Settings is null)
            return null;

        var gainsKey = current.Cluster.IsUnauthenticated && next.Settings.Cluster.Key is not null;
        var leavesLoopback = current.Services.Node.Interface == "lo" && next.Own?.Enrollment is not null;
        var changes = ConfigChanges.Between(reloader.Loaded.Written, next.Written).Paths;
        var gainsVip = current.Services.Vips.IsEmpty && !next.Settings.Services.Vips.IsEmpty;
        return (errors.Count > 0 || gainsKey || gainsVip || leavesLoopback) && !changes.IsEmpty && changes.All(IsAllowed)
            ? new ClusterFounding(SourceText.Write(reloader.Loaded.Own!.Root, source: null, _ => false), current.Cluster.Key is not null)
            : null;

        bool IsAllowed(string path) => path.Split('.') switch
        {
            ["ha", "admin"] or ["ha", "admin", "apply", ..] or ["ha", "cluster", "seeds"] => true,
            ["ha", "vips", ..] => current.Services.Vips.IsEmpty,
            ["ha", "node"] or ["ha", "node", "interface" or "address"] => current.Services is { Vips.IsEmpty: true, Node.Interface: "lo" },
            _ => false,
        };
    }

    /// <summary>Returns a source that starts with the previous configuration, and reloads from the file as usual.</summary>
    public ConfigSource Undo(ConfigSource file) => file with
    {
        Read = (reader, revision) => revision == 1
            ? reader.WithEnrollment(null).ReadText(ConfigLoader.FromText(file.Name, Previous), revision, HadKey ? file.Name : "")
            : file.Read(reader, revision),
    };
}
