using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Net.Folders;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>
/// What a machine most often lacks to serve a cluster's configuration. It holds no secrets, so <c>haactors join</c> can check it without
/// using up its token. Property names are JSON keys on the wire.
/// </summary>
/// <param name="Members">The running nodes.</param>
internal sealed record JoinRequirements(ImmutableArray<KnownMember> Members)
{
    public ImmutableArray<RequiredListener> Listeners { get; init; } = [];

    public ImmutableArray<ConfiguredProgram> Programs { get; init; } = [];

    public ImmutableArray<StaticFolder> Folders { get; init; } = [];

    /// <summary>The addresses of the VIPs.</summary>
    public ImmutableArray<string> Vips { get; init; } = [];

    public static JoinRequirements Of(HostSettings settings, ImmutableArray<KnownMember> members) => new(members)
    {
        Vips = [.. settings.Services.Vips.SelectMany(vip => vip.Addresses, (_, prefix) => $"{prefix.Address}")],
        Listeners = [.. ListListeners(settings)],
        Programs = [.. ConfiguredProgram.FindAll(settings.Services).DistinctBy(each => each.Program)],
        Folders = [.. settings.Services.Backends.Select(backend => backend.Http.Folder).OfType<StaticFolder>().Distinct()],
    };

    /// <param name="name">The name of the new node.</param>
    public IEnumerable<string> FindErrors(string name) =>
    [
        .. Members.Where(member => member.Name == name)
            .Select(_ => $"the cluster has a running node named {name}; change the host name, or add --name"),
        .. FindConflicts(),
        .. MissingPrograms.FindWarnings(Programs),
        .. Folders.Select(folder => FolderProbe.FindFaultInTime(folder)).OfType<string>(),
    ];

    private List<string> FindConflicts()
    {
        var errors = Listeners.Select(each => StartCheck.FindBindError(IPEndPoint.Parse(each.Endpoint), each.Purpose, ignoreNonLocal: true))
            .OfType<string>().ToList();
        if (new ReplacedDaemons().FindError(Vips.IsDefault ? [] : Vips, hasPortConflict: errors.Count > 0) is { } running)
            errors.Add(running);
        return errors;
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
