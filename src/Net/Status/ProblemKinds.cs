using System.Collections.Frozen;
using System.Text.Json;

namespace HaActors.Net.Status;

/// <summary>What the subject of a problem or a finding names.</summary>
public enum SubjectKind
{
    /// <summary>Nothing, or a text that only distinguishes the problems of one kind, such as a path.</summary>
    Other,

    /// <summary>A member whose presence is in doubt. All such problems of a member are one incident.</summary>
    Node,

    /// <summary>A part of the reporting machine. All its problems of one kind are one incident.</summary>
    Machine,
    Vip,
    Frontend,
    Backend,

    /// <summary>A server's host and port.</summary>
    Server,

    /// <summary>A configuration key, a space, and the certificate's file.</summary>
    Certificate,
}

/// <summary>What a short appearance of a finding means for alerts.</summary>
public enum AlertTiming
{
    /// <summary>Planned work can cause it for a moment.</summary>
    Normal,

    /// <summary>Even a short appearance is a fault, and its time is added up.</summary>
    Strict,

    /// <summary>It appears only after its cause has lasted for the delay of alerts.</summary>
    Immediate,

    /// <summary>Planned work can cause it for minutes.</summary>
    Slow,

    /// <summary>It is planned, or only accompanies another finding.</summary>
    Never,
}

/// <summary>What all problems of one kind have in common.</summary>
/// <param name="Command">The arguments of the <c>haactors</c> command to run next. It must change nothing.</param>
public sealed record ProblemTraits(ProblemKind Kind, string Command = "status", SubjectKind Subject = SubjectKind.Other)
{
    public AlertTiming Timing { get; init; }

    /// <summary>True if the problem is bad exactly when clients arrive at its node. On a standby it is a warning.</summary>
    public bool BlocksClients { get; init; }

    /// <summary>For a kind whose text can name a requested path, a user or a client: what readers other than operators get.</summary>
    public string? PublicText { get; init; }
}

/// <summary>The table of problem kinds. docs/operations/problems.md has a row for each.</summary>
public static class ProblemKinds
{
    private static readonly FrozenDictionary<string, ProblemKind> ByName = Enum.GetValues<ProblemKind>().ToFrozenDictionary(GetName);

    private static readonly FrozenDictionary<ProblemKind, ProblemTraits> Traits = new ProblemTraits[]
    {
        new(ProblemKind.Unknown),

        // Sites and servers
        new(ProblemKind.FailedRequests, "errors") { Timing = AlertTiming.Strict },
        new(ProblemKind.OnlyErrors, "errors"),
        new(ProblemKind.Monitor, "site show") { Timing = AlertTiming.Slow },
        new(ProblemKind.RedirectLoop, "site show", SubjectKind.Backend),
        new(ProblemKind.GeoipFile, "check") { Timing = AlertTiming.Slow },
        new(ProblemKind.GeoipMissing, "check", SubjectKind.Backend) { BlocksClients = true },
        new(ProblemKind.UntrustedProxy, "lb clients", SubjectKind.Backend),
        new(ProblemKind.UnservedListener, "check", SubjectKind.Frontend),
        new(ProblemKind.OwnerWithoutServers, "health show"),
        new(ProblemKind.SuspectServer, "lb show", SubjectKind.Server),
        new(ProblemKind.WaitingRoom, "site show", SubjectKind.Backend) { Timing = AlertTiming.Slow },
        new(ProblemKind.Folder, "check", SubjectKind.Backend) { BlocksClients = true },
        new(ProblemKind.Listing, "errors")
        {
            Timing = AlertTiming.Slow,
            PublicText = "the listing of a folder hangs or is slow. Check its disk or mount.",
        },
        new(ProblemKind.JwtKeys) { BlocksClients = true },
        new(ProblemKind.JwtDownload) { Timing = AlertTiming.Slow },
        new(ProblemKind.Script, "errors") { PublicText = "a script fails. The node's log has its file and line." },
        new(ProblemKind.DiscoveryEmpty, "discovery show", SubjectKind.Backend) { BlocksClients = true },
        new(ProblemKind.Discovery, "discovery show", SubjectKind.Backend),
        new(ProblemKind.CheckLogin, "health show", SubjectKind.Backend),
        new(ProblemKind.CheckGrant, "health show", SubjectKind.Backend),
        new(ProblemKind.ServerFull, "health show", SubjectKind.Backend) { Timing = AlertTiming.Immediate },
        new(ProblemKind.ServerCertificate, "health show", SubjectKind.Backend),
        new(ProblemKind.StarttlsRequired, "health show", SubjectKind.Backend),
        new(ProblemKind.FailoverManager, "health show", SubjectKind.Backend),
        new(ProblemKind.SecondPrimary, "health show", SubjectKind.Backend),
        new(ProblemKind.SplitPrimary, "health show", SubjectKind.Backend),
        new(ProblemKind.BlockedWriter, "health show", SubjectKind.Backend),
        new(ProblemKind.OutsideGroup, "health show", SubjectKind.Backend),
        new(ProblemKind.DisjointCluster, "health show", SubjectKind.Backend),
        new(ProblemKind.ServerBehind, "health show", SubjectKind.Backend),
        new(ProblemKind.ReadFallback, "lb show", SubjectKind.Backend),
        new(ProblemKind.MailPlacement, "node show") { Timing = AlertTiming.Slow },
        new(ProblemKind.HeldServer, "lb show", SubjectKind.Server) { Timing = AlertTiming.Strict },
        new(ProblemKind.Listen, "check", SubjectKind.Frontend) { BlocksClients = true },
        new(ProblemKind.Http3, "check", SubjectKind.Frontend),
        new(ProblemKind.Forwarding, "check", SubjectKind.Frontend) { BlocksClients = true },

        // Certificates
        new(ProblemKind.CertificateExpiring, "certificate show", SubjectKind.Certificate),
        new(ProblemKind.Certificate, "certificate show", SubjectKind.Certificate) { BlocksClients = true },
        new(ProblemKind.Acme, "certificate show") { Timing = AlertTiming.Slow },
        new(ProblemKind.AcmeExport, "certificate show"),
        new(ProblemKind.ListedNames, "name show"),
        new(ProblemKind.InternalRoot, "certificate show"),
        new(ProblemKind.CertificateFile, "certificate show"),
        new(ProblemKind.CertificateUpdate, "certificate show"),

        // Addresses
        new(ProblemKind.SeveralOwners, "vip show"),
        new(ProblemKind.NotServed, "vip show"),
        new(ProblemKind.IncompleteOwner, "vip show") { Timing = AlertTiming.Slow },
        new(ProblemKind.VipInterface, "vip show", SubjectKind.Vip),
        new(ProblemKind.CannotOwn, "vip show") { Timing = AlertTiming.Slow },
        new(ProblemKind.UnconfirmedOwner, "vip show") { Timing = AlertTiming.Never },
        new(ProblemKind.ForeignOwner, "vip show"),
        new(ProblemKind.Migration, "vip show") { Timing = AlertTiming.Never },
        new(ProblemKind.UnknownHome, "node show") { Timing = AlertTiming.Slow },
        new(ProblemKind.IdClash, "vip show", SubjectKind.Vip),
        new(ProblemKind.AddressInUse, "vip show", SubjectKind.Vip),
        new(ProblemKind.Ipv6Route, "vip show", SubjectKind.Vip),
        new(ProblemKind.VipRoute, "vip show", SubjectKind.Vip),
        new(ProblemKind.Misdirected, "vip show", SubjectKind.Vip),
        new(ProblemKind.SilentGateway, "vip show", SubjectKind.Vip) { Timing = AlertTiming.Slow },
        new(ProblemKind.ProviderRoute, "vip show"),
        new(ProblemKind.ProviderApi, "vip show"),
        new(ProblemKind.KeptConnections, "node show") { Timing = AlertTiming.Never },
        new(ProblemKind.SplitConnections, "vip show"),
        new(ProblemKind.Flapping, "node show") { Timing = AlertTiming.Slow },
        new(ProblemKind.Relay, "check"),
        new(ProblemKind.RelayPath),
        new(ProblemKind.Connections, "check"),

        // Members
        new(ProblemKind.Stopping, "node show") { Timing = AlertTiming.Never },
        new(ProblemKind.StoppedMember, "node show", SubjectKind.Node),
        new(ProblemKind.NotAMember, "node show") { Timing = AlertTiming.Slow },
        new(ProblemKind.ClusterPort, "node show", SubjectKind.Node),
        new(ProblemKind.Isolated, "node show"),
        new(ProblemKind.NoHeartbeats, "node show", SubjectKind.Node),
        new(ProblemKind.NoReply, "node show", SubjectKind.Node),
        new(ProblemKind.LateReport, "node show", SubjectKind.Node),
        new(ProblemKind.PacketLoss, "node show", SubjectKind.Node),
        new(ProblemKind.Stalled) { Timing = AlertTiming.Never },
        new(ProblemKind.Starting) { Timing = AlertTiming.Slow },
        new(ProblemKind.DuplicateNode, "node show"),
        new(ProblemKind.Clock),
        new(ProblemKind.TableFull),
        new(ProblemKind.SkippedRelease, "node show"),
        new(ProblemKind.UpgradeLost, "node show"),
        new(ProblemKind.OldLibraries, "check") { Timing = AlertTiming.Slow },

        // Configuration
        new(ProblemKind.Reload, "check") { Timing = AlertTiming.Slow },
        new(ProblemKind.ErrorPage, "check") { Timing = AlertTiming.Slow },
        new(ProblemKind.Undecided, "check") { Timing = AlertTiming.Slow },
        new(ProblemKind.BackendOutdated, "check"),
        new(ProblemKind.ConfigDiffers) { Timing = AlertTiming.Slow },
        new(ProblemKind.AccessDiffers) { Timing = AlertTiming.Slow },
        new(ProblemKind.IgnoredEdit)
        {
            Timing = AlertTiming.Slow,
            PublicText = "a change on this node is not in effect. Run haactors status there for the details.",
        },
        new(ProblemKind.EmptyList, "check"),
        new(ProblemKind.ChangedList) { Timing = AlertTiming.Never },
        new(ProblemKind.ListMissing, "list show") { BlocksClients = true, PublicText = "a downloaded list has no copy." },
        new(ProblemKind.ListOutdated, "list show") { Timing = AlertTiming.Slow, PublicText = "a downloaded list is not up to date." },
        new(ProblemKind.OrphanedCommand),
        new(ProblemKind.Revision, "config history"),
        new(ProblemKind.RevisionOutdated, "config history") { Timing = AlertTiming.Slow },
        new(ProblemKind.RevisionFork, "config history"),
        new(ProblemKind.RevisionIgnored, "config history"),
        new(ProblemKind.RevisionRejected, "config history"),
        new(ProblemKind.RevisionStart, "config history"),
        new(ProblemKind.RevisionUnused, "config history"),

        // The worker
        new(ProblemKind.NoWorker) { BlocksClients = true },
        new(ProblemKind.WorkerEnded),
        new(ProblemKind.UnstableWorker),
        new(ProblemKind.WorkerSilent),
        new(ProblemKind.CountersOld),
        new(ProblemKind.InternalError),
        new(ProblemKind.NoSlots, "lb clients", SubjectKind.Frontend),
        new(ProblemKind.SharedPort),
        new(ProblemKind.Budget, "lb clients"),
        new(ProblemKind.OldWorkers) { Timing = AlertTiming.Never },

        // The machine
        new(ProblemKind.Alerts) { Timing = AlertTiming.Slow },
        new(ProblemKind.Ping) { Timing = AlertTiming.Slow },
        new(ProblemKind.Disk, "status", SubjectKind.Machine),
        new(ProblemKind.Job),
        new(ProblemKind.RevisionUnsaved),
        new(ProblemKind.Firewall),
        new(ProblemKind.Kernel, "check"),
        new(ProblemKind.Log),
        new(ProblemKind.Notify),
        new(ProblemKind.State),
    }.ToFrozenDictionary(traits => traits.Kind);

    public static ProblemTraits GetTraits(this ProblemKind kind) => Traits[kind];

    public static string GetName(this ProblemKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    public static ProblemKind Parse(string name) => ByName.GetValueOrDefault(name);
}
