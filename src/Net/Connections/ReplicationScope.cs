using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>The settings that select the connections to replicate.</summary>
/// <param name="Vips">Empty if replication is off.</param>
/// <param name="MirroredBinds">The binds whose connections get conntrack replicas.</param>
internal sealed record ReplicationScope(
    string Node, int MaxConnections, HashSet<WireAddress> Vips, HashSet<TcpEndpoint> MirroredBinds, bool HasKernelFrontend)
{
    public static ReplicationScope Of(NodeConfiguration settings)
    {
        var max = settings.Replication.MaxConnections;
        var vips = settings.Vips.SelectMany(vip => vip.Addresses).Select(prefix => WireAddress.From(prefix.Address));
        var binds = from frontend in settings.Frontends
                    where frontend.Kernel is { ReplicatesConnections: true }
                    from bind in frontend.Binds
                    select new TcpEndpoint(WireAddress.From(bind.Address), bind.Port);
        var hasKernelFrontend = settings.Frontends.Any(frontend => frontend.Kernel is { IsDirect: false });
        return new ReplicationScope(settings.Node.Name, max, max > 0 ? [.. vips] : [], [.. binds], hasKernelFrontend);
    }

    public bool Mirrors(ClientConnection connection) => connection.CanContinueElsewhere && MirroredBinds.Contains(connection.Vip);
}
