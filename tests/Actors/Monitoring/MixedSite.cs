using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Monitoring;

/// <summary>Nodes h1 to hN, each with its own configuration, planned by h1. Plans take effect immediately.</summary>
internal sealed class MixedSite
{
    public static readonly NodeConfiguration Full = Samples.Settings("h1", Samples.Vips(6));
    public static readonly NodeConfiguration NoFrontend = Full with { Frontends = [], Backends = [] };
    public static readonly NodeConfiguration MorePorts = Full with
    {
        Frontends = [Samples.Frontend, Samples.Frontend with { Name = "tls", Binds = [new IPEndPoint(IPAddress.Any, 443)] }],
    };

    private readonly NodeConfiguration?[] _settings;
    private readonly CatalogHistory[] _histories;

    /// <param name="settings">Null: a node of an earlier version.</param>
    public MixedSite(params NodeConfiguration?[] settings)
    {
        _settings = settings;
        _histories = [.. settings.Select(_ => new CatalogHistory(Clock))];
        Replan();
    }

    public ManualClock Clock { get; } = new();

    public Plan Plan { get; private set; } = Plan.None;

    public ClusterSnapshot Snapshot => Enumerable.Range(0, _settings.Length).Aggregate(
        Snapshots.Of(_settings.Length, Plan),
        (snapshot, i) => _settings[i] is { } settings && _histories[i].Update(settings, []) is { } own
            ? snapshot.Reporting($"h{i + 1}", report => report with { CatalogHash = own.Hash, Catalog = own.Catalog })
            : snapshot);

    public PlannerInput Input =>
        PlanningPolicy.InputFrom(Snapshot, _settings[0]!, PlanConstraints.From(Plan), new FlapScores(Full.Placement, Clock), false);

    public string[] Ranked(string vip) => [.. Plan.Rankings[vip].Nodes.Order(StringComparer.Ordinal)];

    /// <summary>Reloads a node, counted from 1, and returns how many VIPs move.</summary>
    public int Reload(int node, NodeConfiguration settings)
    {
        _settings[node - 1] = settings;
        return Replan();
    }

    public int Replan()
    {
        var input = Input;
        Plan = PlacementPlanner.CreatePlan(input);
        return input.MovesTo(Plan);
    }
}
