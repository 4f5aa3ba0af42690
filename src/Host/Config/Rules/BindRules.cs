using System.Net;
using HaActors.Net.Model;

namespace HaActors.Host.Config.Rules;

/// <summary>Everything that listens has a port of its own.</summary>
internal sealed class BindRules(RuleContext context)
{
    private readonly List<(IPEndPoint Endpoint, string Path)> _taken = [];

    public void Check()
    {
        var (cluster, admin) = (context.Settings.Cluster, context.Settings.Admin);
        Take(new IPEndPoint(context.Services.Node.Address, cluster.Port), "ha.cluster.port", $"{cluster.Port}");
        if (admin.Pbm.Endpoint is { } pbm)
            Take(pbm, "ha.admin.pbm.port", $"{pbm.Port}");
        if (admin.Petabridge is { } petabridge)
            Take(petabridge.Endpoint, "ha.admin.petabridge.bind", $"{petabridge.Endpoint}");
        if (admin.Http?.Endpoint is { } pages)
            Take(pages, "ha.admin.http.bind", Shown(pages));
        // A port may be prepared for a frontend while another still has it.
        var binds = context.Services.Frontends.Where(frontend => !frontend.Disabled)
            .SelectMany(f => f.Binds.Select(b => (Key: b, Path: $"ha.frontends.{f.Name}.bind", Value: Shown(b)))).ToList();
        foreach (var (bind, path, value) in binds)
            MustBeFree(bind, path, value);
        context.MustDiffer(binds, other => $"must be bound once; {other} binds it as well");
        context.MustDiffer(
            context.Services.Frontends.Where(frontend => !frontend.Disabled)
                .SelectMany(f => (f.Kernel?.UdpBinds ?? []).Select(b => (Key: b, Path: $"ha.frontends.{f.Name}.bind", Value: $"udp {Shown(b)}"))),
            other => $"must be bound once; {other} binds it as well");
        Kernel();
    }

    /// <summary>Linux passes on what comes to a port of all addresses before a socket for one of them could take it.</summary>
    private void Kernel()
    {
        var open = context.Services.Frontends.Where(frontend => !frontend.Disabled).ToArray();
        foreach (var frontend in open.Where(frontend => frontend.Kernel is not null))
        {
            foreach (var bind in frontend.Binds)
            {
                if (open.FirstOrDefault(other => other.Kernel is null && other.Binds.Any(own => !own.Equals(bind) && own.Overlaps(bind))) is { } other)
                    context.Fail($"ha.frontends.{frontend.Name}.bind", Shown(bind), $"must leave port {bind.Port} to frontend {other.Name}, or both need mode = kernel");
            }
        }
    }

    private void Take(IPEndPoint endpoint, string path, string value)
    {
        MustBeFree(endpoint, path, value);
        _taken.Add((endpoint, path));
    }

    private void MustBeFree(IPEndPoint endpoint, string path, string value)
    {
        foreach (var other in _taken.Where(other => other.Endpoint.Overlaps(endpoint)))
            context.Fail(path, value, $"must leave {other.Endpoint} to {other.Path}");
    }

    private static string Shown(IPEndPoint bind) => bind.Address.Equals(IPAddress.Any) ? $"*:{bind.Port}" : bind.ToString();
}
