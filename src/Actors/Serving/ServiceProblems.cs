namespace HaActors.Actors.Serving;

/// <summary>The kinds of node problems that keep a node from serving. <see cref="ServiceCheck"/> interprets their subjects.</summary>
public static class ServiceProblems
{
    /// <summary>Subject: the frontend's name.</summary>
    public const string Listen = "listen";

    /// <summary>Subject: the frontend's name.</summary>
    public const string Forwarding = "forwarding";

    /// <summary>Subject: the backend's name.</summary>
    public const string Folder = "folder";

    /// <summary>Subject: the configuration key, a space, and the file.</summary>
    public const string Certificate = "certificate";

    /// <summary>Subject: the ID of the certificate.</summary>
    public const string Acme = "acme";

    /// <summary>The node has closed its listeners, and keeps its VIPs only for the open connections.</summary>
    public const string Stopping = "stopping";

    /// <summary>The proxy's worker cannot start.</summary>
    public const string NoWorker = "no-worker";

    /// <summary>The proxy's worker has failed repeatedly, even if one is running now.</summary>
    public const string UnstableWorker = "unstable-worker";

    public const string OutdatedRevision = "revision-outdated";

    /// <summary>The node knows of a revision that conflicts with its own.</summary>
    public const string RevisionFork = "revision-fork";

    /// <summary>Requests have shown that a server fails. Subject: its address. The node still serves.</summary>
    public const string SuspectServer = "suspect-server";

    /// <summary>Subject: <c>frontend NAME</c> or <c>backend NAME</c>.</summary>
    public const string FailedRequests = "failed-requests";

    /// <summary>Many recent requests failed, but that proves no outage. Subject: <c>backend NAME</c>. The node still serves.</summary>
    public const string OnlyErrors = "only-errors";

    /// <summary>Subject: as for <see cref="Certificate"/>. The node still serves.</summary>
    public const string ExpiringCertificate = "certificate-expiring";
}
