using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Findings;

/// <summary>Says what the state of a backend means for the sites, services and frontends that need it.</summary>
internal sealed class BackendEffects(StatusMessages.ServiceReport service)
{
    private readonly Dictionary<string, BackendView> _backends = service.Backends.ToDictionary(backend => backend.Name);

    private readonly ILookup<string, string> _withoutServers =
        service.Faults.Where(fault => fault.Kind == FaultKind.Servers).ToLookup(fault => fault.Backend, fault => fault.Node);

    public static StatusLevel LevelOf(IEnumerable<Effect> effects) =>
        effects.Any(effect => effect.Impact == Impact.Unavailable) ? StatusLevel.Bad : StatusLevel.Warning;

    /// <summary>The impact of a backend that fails on some nodes.</summary>
    public static Impact ImpactOfFailure(BackendView backend) => backend.ServesClients ? Impact.UnavailableOnStandby : Impact.Unavailable;

    public BackendView? Find(string backend) => _backends.GetValueOrDefault(backend);

    /// <summary>The nodes that have no usable server in a backend. This node's own report lags behind its checks.</summary>
    public IEnumerable<string> NodesWithoutServers(BackendView backend)
    {
        if (backend.Servers.IsEmpty)
            return _withoutServers[backend.Name];
        var peers = _withoutServers[backend.Name].Where(node => node != service.Node);
        return backend is { IsEmpty: true, MayBeEmpty: false } ? peers.Prepend(service.Node) : peers;
    }

    /// <summary>A path takes the title of its site if that has the same impact.</summary>
    public ImmutableArray<Effect> Describe(IEnumerable<(BackendView Backend, Impact Impact)> impacts)
    {
        var all = impacts.DistinctBy(each => each.Backend.Name).ToList();
        var titles = all.Select(each => (each.Backend.Title, each.Impact)).ToHashSet();
        return
        [
            .. from each in all
               let title = titles.Contains((each.Backend.Site, each.Impact)) ? each.Backend.Site : TitleOf(each.Backend)
               select new Effect(title, each.Impact, each.Backend.Entries)
               {
                   Nodes = NameList.Format(NodesWithoutServers(each.Backend).Order(StringComparer.Ordinal)),
               },
        ];
    }

    private string TitleOf(BackendView backend)
    {
        if (backend is not { Site: "", Guards.IsEmpty: false })
            return backend.Title;
        var guarded = backend.Guards.Select(name => _backends[name]).ToList();
        var titles = guarded.Select(each => each.Title).ToHashSet();
        return $"login of {NameList.Format(guarded.Select(each => titles.Contains(each.Site) ? each.Site : each.Title), Finding.MaxNames)}";
    }
}
