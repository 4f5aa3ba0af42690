using System.Collections.Frozen;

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

    /// <summary>Planned work can cause it for minutes.</summary>
    Slow,

    /// <summary>It is planned, or only accompanies another finding.</summary>
    Never,
}

/// <summary>What all problems of one kind have in common.</summary>
/// <param name="Name">See <see cref="Problem.Kind"/>.</param>
/// <param name="Command">The arguments of the <c>haactors</c> command to run next. It must change nothing.</param>
public sealed record ProblemKind(string Name, string Command = "status", SubjectKind Subject = SubjectKind.Other)
{
    public AlertTiming Timing { get; init; }

    /// <summary>True if the problem is bad exactly when clients arrive at its node. On a standby it is a warning.</summary>
    public bool BlocksClients { get; init; }
}

/// <summary>The table of problem kinds. docs/operations/problems.md has a row for each.</summary>
public static class ProblemKinds
{
    private static readonly FrozenDictionary<string, ProblemKind> ByName = new ProblemKind[]
    {
        // Sites and servers
        new("failed-requests", "errors") { Timing = AlertTiming.Strict },
        new("only-errors", "errors"),
        new("owner-without-servers", "health show"),
        new("suspect-server", "lb show", SubjectKind.Server),
        new("folder", "check", SubjectKind.Backend) { BlocksClients = true },
        new("discovery-empty", "discovery show", SubjectKind.Backend) { BlocksClients = true },
        new("discovery", "discovery show", SubjectKind.Backend),
        new("check-login", "health show", SubjectKind.Backend),
        new("failover-manager", "health show", SubjectKind.Backend),
        new("second-primary", "health show", SubjectKind.Backend),
        new("split-primary", "health show", SubjectKind.Backend),
        new("listen", "check", SubjectKind.Frontend) { BlocksClients = true },
        new("http3", "check", SubjectKind.Frontend),
        new("forwarding", "check", SubjectKind.Frontend) { BlocksClients = true },

        // Certificates
        new("certificate-expiring", "certificate show", SubjectKind.Certificate),
        new("certificate", "certificate show", SubjectKind.Certificate) { BlocksClients = true },
        new("acme", "certificate show") { Timing = AlertTiming.Slow },
        new("acme-export", "certificate show"),
        new("internal-root", "certificate show"),
        new("certificate-file", "certificate show"),
        new("certificate-update", "certificate show"),

        // Addresses
        new("several-owners", "vip show"),
        new("not-served", "vip show"),
        new("incomplete-owner", "vip show") { Timing = AlertTiming.Slow },
        new("vip-interface", "vip show", SubjectKind.Vip),
        new("cannot-own", "vip show") { Timing = AlertTiming.Slow },
        new("unconfirmed-owner", "vip show") { Timing = AlertTiming.Never },
        new("foreign-owner", "vip show"),
        new("migration", "vip show") { Timing = AlertTiming.Never },
        new("unknown-home", "node show") { Timing = AlertTiming.Slow },
        new("id-clash", "vip show", SubjectKind.Vip),
        new("address-in-use", "vip show", SubjectKind.Vip),
        new("ipv6-route", "vip show", SubjectKind.Vip),
        new("misdirected", "vip show", SubjectKind.Vip),
        new("silent-gateway", "vip show", SubjectKind.Vip) { Timing = AlertTiming.Slow },
        new("provider-route", "vip show"),
        new("provider-api", "vip show"),
        new("kept-connections", "node show") { Timing = AlertTiming.Never },
        new("split-connections", "vip show"),
        new("flapping", "node show") { Timing = AlertTiming.Slow },
        new("relay", "check"),
        new("relay-path"),
        new("connections", "check"),

        // Members
        new("stopping", "node show") { Timing = AlertTiming.Never },
        new("stopped-member", "node show", SubjectKind.Node),
        new("not-a-member", "node show") { Timing = AlertTiming.Slow },
        new("cluster-port", "node show", SubjectKind.Node),
        new("isolated", "node show"),
        new("no-heartbeats", "node show", SubjectKind.Node),
        new("no-reply", "node show", SubjectKind.Node),
        new("late-report", "node show", SubjectKind.Node),
        new("packet-loss", "node show", SubjectKind.Node),
        new("stalled") { Timing = AlertTiming.Never },
        new("starting") { Timing = AlertTiming.Slow },
        new("duplicate-node", "node show"),
        new("clock"),
        new("table-full"),
        new("skipped-release", "node show"),
        new("upgrade-lost", "node show"),

        // Configuration
        new("reload", "check") { Timing = AlertTiming.Slow },
        new("backend-outdated", "check"),
        new("config-differs") { Timing = AlertTiming.Slow },
        new("ignored-edit") { Timing = AlertTiming.Slow },
        new("orphaned-command"),
        new("revision", "config history"),
        new("revision-outdated", "config history") { Timing = AlertTiming.Slow },
        new("revision-fork", "config history"),
        new("revision-ignored", "config history"),
        new("revision-rejected", "config history"),
        new("revision-start", "config history"),
        new("revision-unused", "config history"),

        // The worker
        new("no-worker") { BlocksClients = true },
        new("worker-ended"),
        new("unstable-worker"),
        new("worker-silent"),
        new("counters-old"),
        new("internal-error"),
        new("budget", "lb clients"),
        new("old-workers") { Timing = AlertTiming.Never },

        // The machine
        new("alerts") { Timing = AlertTiming.Slow },
        new("ping") { Timing = AlertTiming.Slow },
        new("disk", "status", SubjectKind.Machine),
        new("job"),
        new("revision-unsaved"),
        new("firewall"),
        new("kernel", "check"),
        new("log"),
        new("notify"),
        new("state"),
    }.ToFrozenDictionary(kind => kind.Name);

    /// <summary>A kind that only a peer's newer release knows gets the defaults.</summary>
    public static ProblemKind Find(string name) => ByName.GetValueOrDefault(name) ?? new(name);
}
