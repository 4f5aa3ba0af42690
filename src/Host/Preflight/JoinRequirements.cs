using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Proxy.Listening;

namespace HaActors.Host.Preflight;

/// <summary>
/// What a machine most often lacks to serve a cluster's configuration. It holds no secrets, so <c>haactors join</c> checks it before it
/// asks for the key. Property names are JSON keys on the wire.
/// </summary>
/// <param name="Members">The running nodes.</param>
internal sealed record JoinRequirements(ImmutableArray<KnownMember> Members)
{
    public ImmutableArray<RequiredListener> Listeners { get; init; } = [];

    public ImmutableArray<ConfiguredProgram> Programs { get; init; } = [];

    public ImmutableArray<StaticFolder> Folders { get; init; } = [];

    /// <summary>The addresses of the VIPs.</summary>
    public ImmutableArray<string> Vips { get; init; } = [];

    /// <summary>Always true. <c>join</c> refuses a node without it, also in release 0.13.</summary>
    public bool KeepsToken { get; init; }

    public static JoinRequirements Of(HostSettings settings, ImmutableArray<KnownMember> members) => new(members)
    {
        KeepsToken = true,
        Vips = [.. settings.Services.Vips.SelectMany(vip => vip.Addresses, (_, prefix) => $"{prefix.Address}")],
        Listeners = [.. ListListeners(settings)],
        Programs = [.. ConfiguredProgram.FindAll(settings.Services).DistinctBy(each => each.Program)],
        Folders = [.. settings.Services.Backends.Select(backend => backend.Http.Folder).OfType<StaticFolder>().Distinct()],
    };

    /// <summary>Returns what would remain wrong once keepalived and HAProxy have stopped.</summary>
    /// <param name="name">The name of the new node.</param>
    public IEnumerable<string> FindErrors(string name) =>
    [
        .. Members.Where(member => member.Name == name)
            .Select(_ => $"the cluster has a running node named {name}; change the host name, or add --name"),
        .. FindBindErrors(new ReplacedDaemons().FindHaproxyPorts()),
        .. MissingPrograms.FindWarnings(Programs),
        .. Folders.Select(folder => FolderProbe.FindFaultInTime(folder)).OfType<string>(),
    ];

    public IEnumerable<string> FindBindErrors(IReadOnlyCollection<int> ignoredPorts) =>
        from listener in Listeners
        let endpoint = IPEndPoint.Parse(listener.Endpoint)
        where !ignoredPorts.Contains(endpoint.Port)
        let error = StartCheck.FindBindError(endpoint, listener.Purpose, ignoreNonLocal: true)
        where error is not null
        select error;

    /// <summary>Returns the files and folders of the running HAProxy that the node replaces.</summary>
    public List<string> FindHaproxyPaths() =>
        new ReplacedDaemons().FindHaproxyPaths([.. Listeners.Select(listener => IPEndPoint.Parse(listener.Endpoint))]);

    /// <summary>Returns null unless keepalived or HAProxy must be stopped before the node starts.</summary>
    public string? FindRunningDaemons()
    {
        var daemons = new ReplacedDaemons();
        var ports = daemons.FindHaproxyPorts();
        var hasConflict = Listeners.Select(listener => IPEndPoint.Parse(listener.Endpoint))
            .Any(endpoint => ports.Contains(endpoint.Port) && ListenSockets.FindBindError(endpoint) is not null);
        return daemons.FindError(Vips, hasConflict);
    }

    private static IEnumerable<RequiredListener> ListListeners(HostSettings settings)
    {
        if (settings.Admin.Pbm.Endpoint is { } pbm)
            yield return new RequiredListener($"{pbm}", "ha.admin.pbm");
        if (settings.Admin.Http is { } pages)
            yield return new RequiredListener($"{pages.Endpoint}", "ha.admin.http.bind");
        foreach (var frontend in settings.Services.Frontends.Where(frontend => frontend.Kernel is null))
        {
            foreach (var bind in frontend.Binds.Except(frontend.OptionalBinds))
                yield return new RequiredListener($"{bind}", $"frontend {frontend.Name}");
        }
    }
}

internal sealed record RequiredListener(string Endpoint, string Purpose);
