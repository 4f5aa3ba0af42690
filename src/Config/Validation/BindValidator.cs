using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Validates that no two listeners use the same endpoint.</summary>
internal sealed class BindValidator(ConfigValidationContext context)
{
    private readonly List<(IPEndPoint Endpoint, string Path)> _reserved = [];

    public void Validate()
    {
        var (cluster, admin) = (context.Settings.Cluster, context.Settings.Admin);
        Reserve(new IPEndPoint(context.Services.Node.Address, cluster.Port), "ha.cluster.port", $"{cluster.Port}");
        if (admin.Pbm.Endpoint is { } pbm)
            Reserve(pbm, "ha.admin.pbm.port", $"{pbm.Port}");
        if (admin.Petabridge is { } petabridge)
            Reserve(petabridge.Endpoint, "ha.admin.petabridge.bind", $"{petabridge.Endpoint}");
        if (admin.Http?.Endpoint is { } pages)
            Reserve(pages, "ha.admin.http.bind", Format(pages));
        // A disabled frontend may share a port with an enabled one, so that an operator can prepare to switch from one to the other.
        var binds = context.Services.Frontends.Where(frontend => !frontend.Disabled)
            .SelectMany(f => f.Binds.Select(b => (Key: b, Path: PathOf(f), Value: Format(b)))).ToList();
        foreach (var (bind, path, value) in binds)
            RequireFree(bind, path, value);
        context.MustBeUnique(binds, other => $"is already bound by {other}");
        context.MustBeUnique(
            context.Services.Frontends.Where(frontend => !frontend.Disabled)
                .SelectMany(f =>
                    (f.Kernel?.UdpBinds ?? []).Select(b => (Key: b, Path: $"ha.frontends.{f.Name}.bind", Value: $"udp {Format(b)}"))),
            other => $"is already bound by {other}");
        ValidateKernelBinds();
        ValidateQuicBinds();
    }

    /// <summary>
    /// Rejects a wildcard bind in mode kernel if another listener uses the same port on a specific address, because kernel forwarding would
    /// intercept that listener's traffic.
    /// </summary>
    private void ValidateKernelBinds()
    {
        var open = context.Services.Frontends.Where(frontend => !frontend.Disabled).ToArray();
        foreach (var frontend in open.Where(frontend => frontend.Kernel is not null))
        {
            foreach (var bind in frontend.Binds)
            {
                if (open.FirstOrDefault(other =>
                    other.Kernel is null && other.Binds.Any(own => !own.Equals(bind) && own.Overlaps(bind))) is { } other)
                {
                    context.Fail($"ha.frontends.{frontend.Name}.bind", Format(bind),
                        $"port {bind.Port} is also used by frontend {other.Name}; use another port, or set mode = kernel on both");
                }
            }
        }
    }

    private void ValidateQuicBinds()
    {
        var clashes = from frontend in context.Services.Frontends
                      from bind in frontend.QuicBinds
                      from other in context.Services.Frontends
                      where other is { Disabled: false, Kernel: { } kernel } && kernel.UdpBinds.Any(bind.Overlaps)
                      select (frontend.Name, bind.Port, Other: other.Name);
        foreach (var (name, port, other) in clashes.Distinct())
            context.Fail($"ha.frontends.{name}.http3", "on", $"needs UDP port {port}, which frontend {other} forwards");
    }

    private void Reserve(IPEndPoint endpoint, string path, string value)
    {
        RequireFree(endpoint, path, value);
        _reserved.Add((endpoint, path));
    }

    private void RequireFree(IPEndPoint endpoint, string path, string value)
    {
        foreach (var other in _reserved.Where(other => other.Endpoint.Overlaps(endpoint)))
            context.Fail(path, value, $"{other.Endpoint} is already used by {other.Path}");
    }

    private static string PathOf(FrontendSettings frontend) => $"ha.frontends.{frontend.Name}.bind";

    private static string Format(IPEndPoint bind) => bind.Address.Equals(IPAddress.Any) ? $"*:{bind.Port}" : bind.ToString();
}
