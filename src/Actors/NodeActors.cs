using HaActors.Actors.Acme;
using HaActors.Actors.Admin;
using HaActors.Actors.Alerts;
using HaActors.Actors.Barrier;
using HaActors.Actors.Canaries;
using HaActors.Actors.Cluster;
using HaActors.Actors.Commands;
using HaActors.Actors.Common;
using HaActors.Actors.Connections;
using HaActors.Actors.Discovery;
using HaActors.Actors.Events;
using HaActors.Actors.Gossip;
using HaActors.Actors.Guardian;
using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Actors.ListedNames;
using HaActors.Actors.Mailboxes;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Placement;
using HaActors.Actors.Providers;
using HaActors.Actors.Replication;
using HaActors.Actors.Tls;
using HaActors.Actors.Traffic;
using HaActors.Actors.Traffic.Backends;
using HaActors.Actors.Traffic.Cache;
using HaActors.Actors.Traffic.Failures;
using HaActors.Actors.Traffic.Limits;
using HaActors.Actors.Traffic.Stats;
using HaActors.Actors.Traffic.Stick;
using HaActors.Actors.Vip;
using HaActors.Net.Model;

namespace HaActors.Actors;

/// <summary>
/// The wiring of a node: each child of the guardian with its dependencies and the messages it receives. A child publishes a
/// message by sending it to its parent. Other nodes address children by name, so a child's name must not change once it has shipped in a
/// release.
/// </summary>
internal static class NodeActors
{
    /// <summary>The children, in the order in which they start and receive a message.</summary>
    public static IEnumerable<ChildSpec> CreateChildSpecs(ActiveSettings active, NodeServices services, NodeTimings timings)
    {
        var unreached = new UnreachedNodes(active, services.Wire, services.Time);

        ReplicationContext Replication(NodeConfiguration settings) =>
            new(settings.Node.Name, settings.Replication, services.Problems, services.Time) { FindUnreached = unreached.Find };

        yield return new ChildSpec("events", settings => EventLogActor.Props(Replication(settings), services.DriftEvents, active))
            .Handles<IEventQuery>()
            .Receives<ClusterSnapshot>()
            .Receives<GossipMessages.PlanMade>()
            .Receives<VipMessages.VipStateChanged>()
            .Receives<VipMessages.VipWarning>()
            .Receives<TrackMessages.TrackChanged>()
            .Receives<HealthMessages.BackendChanged>()
            .Receives<TrafficMessages.FrontendWarning>()
            .Receives<EventMessages.NotifyFailed>()
            .Receives<EventMessages.WarningRaised>()
            .Receives<EventMessages.SuspicionChanged>()
            .Receives<EventMessages.CommandExecuted>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("notify", _ => NotifyActor.Props(services.Notify, services.Problems));

        if (services.Worker is { } worker)
        {
            yield return new ChildSpec(
                "worker", settings => WorkerActor.Props(settings.Node.Name, worker, services.Problems, services.Time))
                .Receives<TrafficMessages.StopAccepting>();
        }

        yield return new ChildSpec("traffic", settings => TrafficSupervisor.Props(settings, services.Traffic, timings))
            .AsCritical()
            .Handles<ISessionQuery>()
            .Receives<BarrierStep.SettleTraffic>()
            .Receives<ClusterSnapshot>()
            .Receives<HealthMessages.ServerChecked>()
            .Receives<HealthMessages.AgentStateChanged>()
            .Receives<OverrideTable>()
            .Receives<ServerMessages.ServersReplaced>()
            .Receives<TrafficMessages.StopAccepting>()
            .Receives<TrafficMessages.DrainSessions>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("health", settings => HealthSupervisor.Props(settings, services.Health, timings))
            .AsCritical()
            .Receives<ClusterSnapshot>()
            .Receives<HealthMessages.TrafficErrors>()
            .Receives<HealthMessages.ServerReturned>()
            .Receives<HealthMessages.IsolationChanged>()
            .Receives<HealthMessages.NetworkRestored>()
            .Receives<ServerMessages.ServersReplaced>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("vips", settings => VipSupervisor.Props(settings, services.Vips, timings))
            .AsCritical()
            .Receives<ClusterSnapshot>()
            .Receives<TrafficMessages.NodeTraffic>()
            .Receives<TrafficMessages.ListenersPending>()
            .Receives<TrafficMessages.ListenersReady>()
            .Receives<TrackMessages.TrackChanged>()
            .Receives<VipMessages.NodeDisconnected>()
            .Receives<VipMessages.ReleaseVips>()
            .Receives<ServerMessages.ServersReplaced>()
            .Receives<HandoverMessages.DrainKeptConnections>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("gossip", settings => GossipActor.Props(settings, services.Gossip, timings))
            .AsCritical()
            .Receives<OperatorIntent>()
            .Receives<BarrierStep.AwaitSnapshot>()
            .Receives<BarrierStep.SendReport>()
            .Receives<BarrierStep.PublishReports>()
            .Receives<Membership>()
            .Receives<GossipMessages.NodeRemoved>()
            .Receives<GossipMessages.NodeStopping>()
            .Receives<MailboxReport>()
            .Receives<GossipMessages.FlappingChanged>()
            .Receives<GossipMessages.PlanMade>()
            .Receives<VipMessages.VipStateChanged>()
            .Receives<SpreadMessages.SpreadMembersChanged>()
            .Receives<TrackMessages.TrackChanged>()
            .Receives<HealthMessages.BackendChanged>()
            .Receives<TrafficMessages.NodeTraffic>()
            .Receives<VipMessages.VipStatesReported>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("planner", settings => PlannerActor.Props(settings, timings, services.Time, services.Outside))
            .AsCritical()
            .Handles<IPlannerQuery>()
            .Receives<GossipMessages.UnchangedSnapshot>()
            .Receives<HealthMessages.IsolationChanged>()
            .Receives<VipMessages.VipStateChanged>()
            .Receives<ClusterSnapshot>()
            .Receives<SpreadMessages.SlotsAssigned>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("cluster-watch", _ => ClusterWatchActor.Props(timings.DuplicateNameDelay, services.Problems))
            .AsCritical();

        yield return new ChildSpec("admin", settings => AdminActor.Props(settings, services.LocalStatus, services.Time))
            .Handles<ITableQuery>()
            .Receives<ServerMessages.ServersReplaced>()
            .Receives<ClusterSnapshot>()
            .Receives<GossipMessages.UnchangedSnapshot>(quiet => quiet.Snapshot)
            .Receives<VipMessages.VipWarning>()
            .Receives<VipMessages.VipStateChanged>()
            .Receives<SpreadMessages.SlotsAssigned>()
            .Receives<TrackMessages.TrackChanged>()
            .Receives<HealthMessages.BackendChanged>()
            .Receives<TrafficMessages.BackendTraffic>()
            .Receives<TrafficMessages.AllCountersRead>()
            .Receives<TrafficMessages.ClusterTraffic>()
            .Receives<DiagnosisMessages.RequestsFailed>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("intent", settings => IntentActor.Props(settings.Node.Name, services.Intent, services.Time, timings))
            .AsCritical()
            .Handles<IntentMessages.Write>()
            .Receives<IntentMessages.CleanUp>()
            .Receives<BarrierStep.MergeIntent>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("barrier", settings => BarrierActor.Props(settings.Node.Name, timings.IntentWriteTimeout))
            .AsCritical()
            .Handles<IBarrierQuery>()
            .Receives<BarrierStep.Done>()
            .Receives<GossipMessages.UnchangedSnapshot>(quiet => quiet.Snapshot)
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("commands", _ => CommandActor.Props(active, services.Intent, unreached, services.Time, timings))
            .Handles<IIntentQuery>()
            .Receives<IntentMessages.Written>()
            .Receives<HealthMessages.HoldServer>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec(
                "traffic-totals",
                settings =>
                    TrafficTotalsActor.Props(Replication(settings), services.Sessions, services.StartedAtUnixMs, timings.ReportInterval))
            .Receives<BarrierStep.SendTotals>()
            .Receives<BarrierStep.PublishTotals>()
            .Receives<ClusterSnapshot>()
            .Receives<TrafficMessages.BackendTraffic>()
            .Receives<TrafficMessages.AllCountersRead>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "stick-gossip", settings => StickTableActor.Props(Replication(settings), services.DataPlane, settings, timings))
            .Handles<IStickQuery>()
            .Receives<TrafficMessages.WorkerReplaced>()
            .Receives<ClusterSnapshot>()
            .Receives<TrafficMessages.ListenersReady>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "limits", settings => LimitActor.Props(Replication(settings), services.DataPlane.Limits, settings, timings))
            .Handles<ILimitQuery>()
            .Receives<TrafficMessages.WorkerReplaced>()
            .Receives<ClusterSnapshot>()
            .Receives<TrafficMessages.ListenersReady>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "bans",
                settings => BanActor.Props(
                    Replication(settings), services.Bans, services.DataPlane.Guard.Bans, services.BanStore, settings.MasksAddresses))
            .Handles<IBanQuery>()
            .Receives<ClusterSnapshot>()
            .Receives<TrafficMessages.BanClient>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "ticket-keys",
                settings => TicketKeyActor.Props(
                    Replication(settings), services.TicketKeys, settings.Node.TicketKeyRotation, services.IsClusterAuthenticated))
            .Receives<ClusterSnapshot>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("counters", _ => CountersActor.Props(services.Tally, services.Redundancy, services.DataPlane))
            .Handles<ICounterQuery>();

        yield return new ChildSpec(
                "certificates",
                settings => CertificateActor.Props(
                    settings, services.ClusterCertificate, services.Problems, services.Time, services.Certificates))
            .Handles<ICertificateQuery>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "acme",
                settings => AcmeActor.Props(Replication(settings), services.Acme, settings.Seeds, services.IsClusterAuthenticated))
            .Handles<IAcmeQuery>()
            .Receives<ClusterSnapshot>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("names", settings => NameActor.Props(Replication(settings), services.ListedNames))
            .Handles<INameQuery>()
            .Receives<ClusterSnapshot>();

        if (services.Connections is { } connections)
        {
            yield return new ChildSpec("connections", settings => ConnectionTableActor.Props(Replication(settings), connections))
                .Receives<ClusterSnapshot>();
        }

        yield return new ChildSpec("key-sets", settings => KeySetActor.Props(Replication(settings), services.KeySets))
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("templates", settings => TemplateActor.Props(Replication(settings), services.Templates))
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec(
                "discovery",
                settings => DiscoveryActor.Props(settings, Replication(settings), services.Discovered, services.Intent, services.Memory))
            .Handles<IDiscoveryQuery>()
            .Receives<ClusterSnapshot>()
            .Receives<ServerMessages.ServersReplaced>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec("providers", settings => ProviderActor.Props(settings, services.Routes))
            .Receives<GossipMessages.UnchangedSnapshot>(quiet => quiet.Snapshot)
            .Receives<ClusterSnapshot>()
            .Receives<SettingsChanged>();

        var listed = services.Certificates.Listed;
        yield return new ChildSpec("diagnosis", settings => DiagnosisActor.Props(Replication(settings), services.DataPlane, active, listed))
            .Handles<IDiagnosisQuery>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("canaries", _ => CanaryActor.Props(active, services.Intent, services.DataPlane))
            .Handles<ICanaryQuery>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("purges", settings => PurgeActor.Props(Replication(settings), services.Purges, services.DataPlane))
            .Handles<IPurgeQuery>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("mailboxes", _ => MailboxActor.Props(active, services.Mail))
            .Handles<IMailboxQuery>()
            .Receives<TrafficMessages.ListenersReady>()
            .Receives<HealthMessages.BackendChanged>()
            .Receives<OverrideTable>()
            .Receives<ClusterSnapshot>();

        yield return new ChildSpec("tracks", _ => TrackActor.Props(services.Tracks))
            .Receives<SettingsChanged>();

        yield return new ChildSpec("incidents", settings => IncidentActor.Props(Replication(settings), services.Incidents))
            .Handles<IIncidentQuery>()
            .Receives<TrafficMessages.ListenersReady>()
            .Receives<ClusterSnapshot>()
            .Receives<EventMessages.CommandExecuted>()
            .Receives<SettingsChanged>();

        yield return new ChildSpec(
                "alerts", settings => AlertActor.Props(Replication(settings), services.Alerts, services.Incidents, active))
            .Handles<IAlertQuery>()
            .Receives<EventMessages.LockedWriterReplaced>()
            .Receives<ClusterSnapshot>()
            .Receives<VipMessages.VipStateChanged>();

        var shutdown = new ShutdownServices(
            services.Moves, services.Handover, services.DataPlane, services.Wire, services.Problems, services.Time);
        yield return new ChildSpec("shutdown", _ => ShutdownActor.Props(active, shutdown, timings))
            .AsCritical()
            .Handles<GuardianMessages.StopGracefully>()
            .Handles<GuardianMessages.GetSuccessorOutlook>()
            .Receives<ClusterSnapshot>()
            .Receives<VipMessages.VipsReleased>()
            .Receives<TrafficMessages.SessionsDrained>()
            .Receives<HandoverMessages.KeptConnectionsDrained>();
    }

    /// <summary>
    /// If the message reports the current state of an object, returns a key for that object; otherwise returns null. The latest message of
    /// each type and key is replayed to a child that restarts after a fault.
    /// </summary>
    public static string? GetReplayKey(object message) => message switch
    {
        ClusterSnapshot => "",
        VipMessages.VipStateChanged changed => changed.Vip,
        SpreadMessages.SlotsAssigned assigned => assigned.Vip,
        TrackMessages.TrackChanged changed => changed.State.Name,
        HealthMessages.BackendChanged changed => changed.Backend,
        _ => null,
    };
}
