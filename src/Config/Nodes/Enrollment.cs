using System.Net;
using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>
/// How this machine takes part in a cluster that holds its configuration. It is kept in the state folder and supplies the keys that the
/// node's file omits, so that a rewritten file does not take the node out of its cluster. Property names are JSON keys on disk.
/// </summary>
/// <param name="Address">The last address. The node selects another one if the machine no longer has it.</param>
/// <param name="File">The absolute path of the node's file.</param>
/// <param name="KeyFile">The absolute path of the cluster key, or empty.</param>
internal sealed record Enrollment(string Cluster, int Port, string Node, string Interface, string Address, string File, string KeyFile)
{
    public const string FileName = "members.json";

    /// <summary>Unused. Release 0.13 rejects a record without it.</summary>
    public string HostName => Node;

    public static Enrollment Of(HostSettings settings, string file)
    {
        var node = settings.Services.Node;
        var cluster = settings.Cluster;
        var key = cluster.Key is null ? "" : Path.GetFullPath(cluster.Key.File);
        return new Enrollment(cluster.Name, cluster.Port, node.Name, node.Interface, $"{node.Address}", file, key);
    }

    /// <summary>True if the file lists seeds, and therefore describes the node's place in the cluster itself.</summary>
    public static bool HasSeeds(ConfigObject root) =>
        root.Find(["ha", "cluster", "seeds"]) is not (null or ConfigList { Items.IsEmpty: true });

    /// <summary>Adds the remembered values to a node's file. The file's own values win.</summary>
    public ConfigDocument ApplyTo(ConfigDocument own)
    {
        // A value that equals its default is left out, because a reload would take it for a change that needs a restart.
        var lines = from each in ListValues(own)
                    where (ReferenceConf.Tree.Find(each.Key.Split('.')) as ConfigScalar)?.Text != each.Value
                    select $"{each.Key} = {HoconText.Quote(each.Value)}";
        var defaults = ConfigTree.Parse(ConfigLoader.FromText(FileName, string.Join('\n', lines)), []);
        return own with { Root = (ConfigObject)BlockBuilder.Merge(defaults, own.Root)!, Enrollment = this };
    }

    /// <summary>Returns the last address or, if it is gone, its successor on the same interface. Null if there is none yet.</summary>
    /// <param name="written">The interface that the file names, or null.</param>
    public LocalAddress? FindAddress(Interfaces interfaces, string? written, IReadOnlyList<IPAddress> vips)
    {
        var last = IPAddress.Parse(Address);
        var name = written ?? interfaces.ByName.FirstOrDefault(each => each.Value.Any(own => own.Address.Equals(last))).Key ?? Interface;
        if (written is not null || interfaces.Has(name))
            interfaces = interfaces with { ByName = interfaces.ByName.RemoveRange(interfaces.ByName.Keys.Except([name])) };
        var found = DefaultInterface.Find(interfaces, [last], vips);
        return found?.Prefix.Address.AddressFamily == last.AddressFamily ? found : null;
    }

    private IEnumerable<(string Key, string Value)> ListValues(ConfigDocument own)
    {
        yield return ("ha.admin.apply.enabled", "on");
        if (HasSeeds(own.Root))
            yield break;

        yield return ("ha.cluster.name", Cluster);
        yield return ("ha.cluster.port", $"{Port}");
        if (own.Root.Find(["ha", "cluster", "tls"]) is null && !Path.Exists(Path.Combine(own.Folder, ClusterKeyReader.DefaultFileName)))
            yield return ("ha.cluster.key", KeyFile);
    }
}
