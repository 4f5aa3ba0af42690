using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Tls;
using HaActors.Actors.Traffic;
using HaActors.Actors.Vip;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Handover;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Names;
using HaActors.Net.Proxy;
using HaActors.Net.Redundancy;
using HaActors.Net.Status;
using HaActors.Net.Tracking;

namespace HaActors.Actors;

/// <summary>What the actors of a node work with. Made by the host; everything here outlives the actor system.</summary>
/// <param name="Memory">One per process.</param>
public sealed record NodeServices(
    IRedundancyEngine Redundancy,
    IDataPlane DataPlane,
    IHandoverNetwork Handover,
    IProbeFactory Probes,
    ICheckScheduler Checks,
    IHostNames Names,
    PlanMemory Memory,
    TimeProvider Time)
{
    /// <summary>The part that health checks use.</summary>
    public HealthServices Health => new(Probes, Checks, Verdicts, Time);

    /// <summary>The part that VIPs use.</summary>
    public VipServices Vips => new(Redundancy, Memory, Outside, VipPrograms, Notify, Time, Moving, Spreading);

    /// <summary>The part that planned moves use.</summary>
    public HandoverServices Moving => new(Handover, Moves, Time);

    /// <summary>The part that spread VIPs use.</summary>
    public SpreadServices Spreading => new(Spread, Redundancy, Handover, Time);

    /// <summary>The part that frontends and backends use.</summary>
    public TrafficServices Traffic => new(DataPlane, Names, Verdicts, Overrides, Notify, Problems, Time);

    /// <summary>The part that gossip uses.</summary>
    public GossipServices Gossip => new(Memory, Intent, new ReportSources(Redundancy, LocalStatus, Outside, Spread, Moves), Time);

    /// <summary>What the checks found so far.</summary>
    public VerdictMemory Verdicts { get; } = new();

    /// <summary>How far planned moves are.</summary>
    public PlannedMoves Moves { get; } = new();

    /// <summary>What this node does for VIPs that all nodes serve.</summary>
    public SpreadBook Spread { get; } = new();

    /// <summary>Which address each template server has; the registry that <see cref="Names"/> uses.</summary>
    public TemplateRegistry Templates { get; init; } = new(Time);

    /// <summary>What VIPs depend on beside their interface.</summary>
    public ITrackBoard Tracks { get; init; } = TrackBoard.Empty;

    /// <summary>Whom adverts alone reach.</summary>
    public OutsideNodes Outside { get; } = new();

    /// <summary>What all nodes have carried.</summary>
    public SessionBook Sessions { get; } = new();

    /// <summary>When this process began to count, milliseconds since 1970.</summary>
    public long Began { get; } = Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>What operators have commanded.</summary>
    public IntentMemory Intent { get; init; } = new();

    /// <summary>The states and weights that operators have given to servers and frontends.</summary>
    public OverrideMemory Overrides => Intent.Overrides;

    /// <summary>Where bans are kept for the next start; null: nowhere.</summary>
    public IBanStore? BanStore { get; init; }

    /// <summary>Who is banned.</summary>
    public BanBook Bans { get; } = new();

    /// <summary>One per process.</summary>
    public Tally Tally { get; init; } = new();

    /// <summary>The session ticket keys of this node and its peers.</summary>
    public TicketKeyTable TicketKeys { get; } = new(DataPlane.TicketKeys, Time);

    /// <summary>True if cluster connections are encrypted and peers must prove their identity, so that secrets may be replicated.</summary>
    public bool IsClusterAuthenticated { get; init; }

    /// <summary>What this node shows to the others, as this actor system has loaded it; null: the nodes talk without TLS.</summary>
    public CertificateEnd? ClusterCertificate { get; init; }

    /// <summary>Runs the programs that changes are told to.</summary>
    public NotifyQueues Notify { get; init; } = new(new ProgramRunner());

    /// <summary>What other programs take away from this node.</summary>
    public SystemNews News { get; init; } = new();

    /// <summary>Problems of this node that status shows.</summary>
    public NodeProblems Problems { get; init; } = new(Time);

    /// <summary>What the redundancy engine observes.</summary>
    public WireMonitor Wire { get; init; } = new(Time);

    /// <summary>The part of these services that status is computed from.</summary>
    public LocalStatus LocalStatus => new(Problems, Wire, Catalog, Membership);

    private CatalogHistory Catalog { get; } = new(Time);

    private MembershipClock Membership { get; } = new(Time);

    /// <summary>Which of them know what of the VIPs.</summary>
    public VipPrograms VipPrograms { get; } = new();
}
