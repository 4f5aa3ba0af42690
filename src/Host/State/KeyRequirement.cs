using System.Net;
using HaActors.Config;
using HaActors.Config.Nodes;

namespace HaActors.Host.State;

/// <summary>Refuses a cluster without a key or certificates. The stored state can also show that a node is in one.</summary>
/// <param name="AuthenticatedFolder">The configuration's folder if the node has run with a key or certificates, or null.</param>
internal sealed record KeyRequirement(string? StateFolder, MemberList? Members, string? AuthenticatedFolder)
{
    private const string Key = "ha.cluster.key";

    /// <param name="mayBeDraft">True if the file need not be the node's own. The key is not expected beside a draft.</param>
    public ConfigResult ApplyTo(ConfigResult read, bool mayBeDraft)
    {
        if (read is not { Settings: { Cluster.IsUnauthenticated: true } settings, Own: { } own })
            return read;

        var file = Path.Combine(own.Folder.Length > 0 ? own.Folder : "/etc/haactors", ClusterKeyReader.DefaultFileName);
        var source = own.Root.Find(["ha", "cluster"])?.Source ?? own.Files.FirstOrDefault() ?? file;
        if (AuthenticatedFolder is not null)
        {
            var lost = $"this node has run with a key or certificates, and has neither now. Copy {file} from another node. "
                + $"To give up the cluster, empty the state folder {StateFolder}";
            return mayBeDraft && own.Folder != AuthenticatedFolder
                ? read
                : read with { Settings = null, Errors = [new ConfigError(Key, null, lost, source)] };
        }

        if (settings.Cluster.IsInsecure || FindEvidence(settings) is not { } evidence)
            return read;
        var rule = $"{evidence}, and a cluster needs a key. Run `haactors cluster-key {file}` on one node, and "
            + $"`scp -p THAT-NODE:{file} {file}` on the others. Then restart the nodes one at a time. "
            + $"Only in a laboratory, set ha.cluster.insecure = on or {ClusterReader.InsecureVariable}=on";
        return read with
        {
            Settings = settings with { Cluster = settings.Cluster with { IsStandalone = false } },
            Undecided = read.Undecided.Add(new ConfigError(Key, null, rule, source)),
        };
    }

    private string? FindEvidence(HostSettings settings)
    {
        if (settings.AllowsUnauthenticatedPeers)
            return "this node has cluster settings";
        if (Members is { IsRetired: false, Members.Length: > 1 }
            && !Members.Members.All(member => IPAddress.IsLoopback(IPEndPoint.Parse(member.Endpoint).Address)))
        {
            return $"this node remembers other members in {Path.Combine(StateFolder!, Enrollment.FileName)}";
        }

        return null;
    }
}
