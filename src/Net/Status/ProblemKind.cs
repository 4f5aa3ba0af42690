namespace HaActors.Net.Status;

/// <summary>The kinds of problems. Reports, metrics and alerts spell the names in kebab case, so a name never changes.</summary>
public enum ProblemKind
{
    /// <summary>Only the release of a peer knows it.</summary>
    Unknown,

    // Sites and servers

    /// <summary>Subject: <c>frontend NAME</c> or <c>backend NAME</c>.</summary>
    FailedRequests,

    /// <summary>A share of the recent requests has failed. Subject: <c>backend NAME</c>. The node still serves.</summary>
    OnlyErrors,

    /// <summary>A site's monitor fails on this node, whether or not its clients arrive here. Subject: the site.</summary>
    Monitor,

    /// <summary>A site's monitor passes, but ends in a redirect loop. Subject: the backend of its URL.</summary>
    RedirectLoop,

    /// <summary>A GeoIP file is missing, damaged or old. Subject: its key.</summary>
    GeoipFile,

    /// <summary>A guard has no GeoIP table, so it refuses clients. Subject: the backend's name.</summary>
    GeoipMissing,

    /// <summary>A limit refuses the visitors behind a proxy that is not trusted. Subject: the backend's name.</summary>
    UntrustedProxy,

    /// <summary>The clients of one port or address family fail, although the servers are up. Subject: the frontend's name.</summary>
    UnservedListener,
    OwnerWithoutServers,

    /// <summary>Requests have shown that a server fails. Subject: its address. The node still serves.</summary>
    SuspectServer,

    /// <summary>Clients wait in a waiting room. Subject: the backend's name. The node still serves.</summary>
    WaitingRoom,

    /// <summary>Subject: the backend's name.</summary>
    Folder,

    /// <summary>The listing of a folder is overdue. Subject: the folder's path. The node still serves.</summary>
    Listing,

    /// <summary>A script has failed within the last minute. Subject: its name.</summary>
    Script,

    /// <summary>The node has no keys for the tokens of a source, so its clients get 503. Subject: the source's URL.</summary>
    JwtKeys,

    /// <summary>The download of a source's keys fails, and the stored ones apply. Subject: the source's URL.</summary>
    JwtDownload,
    DiscoveryEmpty,
    Discovery,
    CheckLogin,
    CheckGrant,
    ServerFull,
    ServerCertificate,

    /// <summary>An SMTP server behind the node's TLS offers no login without STARTTLS. Subject: the backend's name.</summary>
    StarttlsRequired,
    FailoverManager,
    SecondPrimary,
    SplitPrimary,
    BlockedWriter,
    OutsideGroup,
    DisjointCluster,
    ServerBehind,
    ReadFallback,
    MailPlacement,

    /// <summary>Subject: the server's host and port.</summary>
    HeldServer,

    /// <summary>Subject: the frontend's name.</summary>
    Listen,
    Http3,

    /// <summary>Subject: the frontend's name.</summary>
    Forwarding,

    // Certificates

    /// <summary>Subject: as for <see cref="Certificate"/>. The node still serves.</summary>
    CertificateExpiring,

    /// <summary>Subject: the configuration key, a space, and the file.</summary>
    Certificate,

    /// <summary>Subject: the ID of the certificate.</summary>
    Acme,
    AcmeExport,
    ListedNames,
    InternalRoot,
    CertificateFile,
    CertificateUpdate,

    // Addresses
    SeveralOwners,
    NotServed,
    IncompleteOwner,
    VipInterface,
    CannotOwn,

    /// <summary>The kind of the problem that a node has no current evidence for the owner of a VIP.</summary>
    UnconfirmedOwner,
    ForeignOwner,
    Migration,
    UnknownHome,
    IdClash,
    AddressInUse,
    Ipv6Route,
    VipRoute,
    Misdirected,
    SilentGateway,
    ProviderRoute,
    ProviderApi,
    KeptConnections,
    SplitConnections,
    Flapping,
    Relay,
    RelayPath,
    Connections,

    // Members

    /// <summary>The node has closed its listeners, and keeps its VIPs only for the open connections.</summary>
    Stopping,

    /// <summary>The kind that lists a member which has stopped cleanly.</summary>
    StoppedMember,
    NotAMember,
    ClusterPort,
    Isolated,
    NoHeartbeats,
    NoReply,
    LateReport,
    PacketLoss,
    Stalled,
    Starting,
    DuplicateNode,
    Clock,
    TableFull,
    SkippedRelease,
    UpgradeLost,
    OldLibraries,

    // Configuration
    Reload,
    ErrorPage,

    /// <summary>The node runs with a setting that it would refuse in a change. Subject: the setting's key.</summary>
    Undecided,
    BackendOutdated,
    ConfigDiffers,

    /// <summary>The nodes have different tokens or logins in <c>ha.admin.http</c>.</summary>
    AccessDiffers,
    IgnoredEdit,

    /// <summary>An empty list or password file admits nobody.</summary>
    EmptyList,

    /// <summary>A script has changed a list or map through the socket. The status shows it as wanted.</summary>
    ChangedList,

    /// <summary>A downloaded list that is not optional has no copy.</summary>
    ListMissing,

    /// <summary>The copy of a downloaded list is old or not stored, or an optional list has none.</summary>
    ListOutdated,
    OrphanedCommand,
    Revision,
    RevisionOutdated,

    /// <summary>The node knows of a revision that conflicts with its own.</summary>
    RevisionFork,
    RevisionIgnored,
    RevisionRejected,
    RevisionStart,
    RevisionUnused,

    // The worker

    /// <summary>The proxy's worker cannot start.</summary>
    NoWorker,
    WorkerEnded,

    /// <summary>The proxy's worker has failed repeatedly, even if one is running now.</summary>
    UnstableWorker,
    WorkerSilent,
    CountersOld,
    InternalError,
    NoSlots,
    SharedPort,
    Budget,

    /// <summary>The kind that reports workers from before an upgrade. It needs no operator, so the status shows it as wanted.</summary>
    OldWorkers,

    // The machine
    Alerts,
    Ping,
    Disk,
    Job,
    RevisionUnsaved,
    Firewall,
    Kernel,
    Log,
    Notify,
    State,
}
