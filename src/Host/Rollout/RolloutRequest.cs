using System.Text.Json.Serialization;
using HaActors.Host.Downloads;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;

namespace HaActors.Host.Rollout;

/// <summary>A request to the <see cref="RolloutAgent"/> of a node. The type and property names are part of the JSON wire format.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(Ping), "ping")]
[JsonDerivedType(typeof(Introduce), "introduce")]
[JsonDerivedType(typeof(UpgradeRequest.Inspect), "upgrade-inspect")]
[JsonDerivedType(typeof(UpgradeRequest.Try), "upgrade-try")]
[JsonDerivedType(typeof(UpgradeRequest.Run), "upgrade-run")]
[JsonDerivedType(typeof(UpgradeRequest.GetResult), "upgrade-result")]
[JsonDerivedType(typeof(Revoke), "revoke")]
[JsonDerivedType(typeof(Reload), "reload")]
[JsonDerivedType(typeof(GetHistory), "get-history")]
[JsonDerivedType(typeof(GetChunk), "get-chunk")]
[JsonDerivedType(typeof(CompareFiles), "compare-files")]
[JsonDerivedType(typeof(CompareVariables), "compare-variables")]
[JsonDerivedType(typeof(ListOutdated), "list-outdated")]
[JsonDerivedType(typeof(AskLists), "lists")]
[JsonDerivedType(typeof(Prepare), "prepare")]
[JsonDerivedType(typeof(Renew), "renew")]
[JsonDerivedType(typeof(Activate), "activate")]
[JsonDerivedType(typeof(Observe), "observe")]
[JsonDerivedType(typeof(Commit), "commit")]
[JsonDerivedType(typeof(End), "end")]
[JsonDerivedType(typeof(StartFailed), "start-failed")]
internal closed record RolloutRequest
{
    /// <summary>
    /// A request with a short timeout. It detects a node that does not support rollout requests, without the long wait that the other
    /// requests would need.
    /// </summary>
    public sealed record Ping : RolloutRequest;

    /// <inheritdoc cref="Introductions"/>
    public sealed record Introduce(Introduction Sender) : RolloutRequest;

    /// <summary>Revokes the node's join tokens, and returns their number.</summary>
    public sealed record Revoke(string Id) : RolloutRequest;

    /// <summary>Reloads the node's own file, or only validates it.</summary>
    public sealed record Reload(bool IsDryRun) : RolloutRequest
    {
        /// <inheritdoc cref="RolloutOptions.AllowsRemoval"/>
        public bool AllowsRemoval { get; init; }
    }

    /// <summary>Requests the revision history. The node returns it only if it descends from <paramref name="Known"/>.</summary>
    public sealed record GetHistory(Revision Known) : RolloutRequest
    {
        /// <summary>The sender's <see cref="RevisionHistory.Digest"/>, which saves sending an equal history.</summary>
        public string? Digest { get; init; }
    }

    /// <summary>Requests one chunk of a configuration bundle. An empty chunk marks the end.</summary>
    public sealed record GetChunk(string Bundle, long Offset) : RolloutRequest;

    /// <summary>Asks which of the sender's changed files have the same content on the node.</summary>
    /// <param name="Known">The sender's revision. A node that lacks it reports no files.</param>
    /// <param name="Digests">By path: that of the content, or the <see cref="OriginalFile.ChangeDigest"/>.</param>
    public sealed record CompareFiles(Revision Known, Dictionary<string, string> Digests) : RolloutRequest;

    /// <summary>Compares the node's environment variables with the sender's.</summary>
    /// <param name="Digests">By name.</param>
    /// <param name="Endpoints">Those of all members.</param>
    public sealed record CompareVariables(Dictionary<string, string> Digests, string[] Endpoints) : RolloutRequest;

    /// <summary>Requests <see cref="OriginalComparison.DescribeOutdated"/>.</summary>
    public sealed record ListOutdated : RolloutRequest;

    /// <summary>A part of the <see cref="CopyExchange"/>.</summary>
    public sealed record AskLists(ListRequest Request) : RolloutRequest;

    /// <summary>Reserves the node for a rollout, downloads the bundle and validates it. Returns the differences.</summary>
    /// <param name="Base">The revision that the rollout replaces.</param>
    public sealed record Prepare(Guid Rollout, ClusterNode Coordinator, Revision Base, string Bundle) : RolloutRequest
    {
        /// <summary>For <c>config resolve</c>, the ids of the other revisions that the rollout may replace.</summary>
        public string[] Resolves { get; init; } = [];

        /// <summary>True for a rollout of <see cref="FilePublisher"/>, which is so short that other changes wait for it.</summary>
        public bool IsPublication { get; init; }
    }

    /// <summary>Extends the node's reservation for the rollout.</summary>
    public sealed record Renew(Guid Rollout) : RolloutRequest;

    /// <summary>Makes the node run the prepared configuration bundle for as long as its reservation for the rollout lasts.</summary>
    public sealed record Activate(Guid Rollout) : RolloutRequest;

    /// <summary>Requests the addresses, frontends and backends that worked on the node before the rollout and do not work now.</summary>
    public sealed record Observe(Guid Rollout) : RolloutRequest
    {
        /// <summary>True to leave out the services that work, but reject every request.</summary>
        public bool IgnoresRejections { get; init; }
    }

    /// <summary>Stores a revision history whose latest revision is the configuration that the rollout has activated.</summary>
    public sealed record Commit(Guid Rollout, RevisionHistory History) : RolloutRequest;

    /// <summary>Ends the node's reservation for the rollout. The node then runs the latest revision in its stored history.</summary>
    public sealed record End(Guid Rollout) : RolloutRequest;

    /// <summary>Reports that the sender exits because it cannot start with the cluster's revision.</summary>
    public sealed record StartFailed(string Node, string Reason) : RolloutRequest;
}

/// <summary>The response to any <see cref="RolloutRequest"/>.</summary>
internal sealed record RolloutResponse
{
    public static readonly RolloutResponse Done = new();

    // Limits the text so that the response fits into a cluster message even if JSON escapes every character.
    private const int MaxTextLength = 16_000;

    /// <summary>Null on success.</summary>
    public string? Error { get; init => field = value is null ? null : Truncate(value); }

    /// <summary>Set with <see cref="Error"/>, unless the node has not responded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Retry? Retry { get; init; }

    /// <summary>The node's version. Set with <see cref="Error"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Release { get; init; }

    public string Text { get; init => field = Truncate(value); } = "";

    public RevisionHistory? History { get; init; }

    /// <summary>True if the history is omitted because it equals the sender's.</summary>
    public bool IsSameHistory { get; init; }

    /// <summary>True if the node holds the revision only in memory, because it cannot write to its state folder.</summary>
    public bool IsUnsaved { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UpgradeState? Upgrade { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Introduction? Introduction { get; init; }

    /// <summary>The files with the same content, and whether each is based on the cluster's version on this node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, bool>? SameFiles { get; init; }

    /// <summary>By name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, VariableState>? Variables { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ListReply? Lists { get; init; }

    public byte[] Chunk { get; init; } = [];

    /// <summary>The worst state among the services in <see cref="Text"/>.</summary>
    public ServiceState State { get; init; }

    /// <summary>True if the services in <see cref="Text"/> work, but reject every request.</summary>
    public bool IsRejection { get; init; }

    /// <summary>Set once the node runs the change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MonitorReport? Monitors { get; init; }

    /// <summary>The sessions of mail users that the change would close on the node. Null if it has no such count.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MailClosures { get; init; }

    private static string Truncate(string text) => text.Length > MaxTextLength ? $"{text[..MaxTextLength]} ... (truncated)" : text;
}
