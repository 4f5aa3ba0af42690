using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;

namespace HaActors.Host.Revisions;

/// <summary>A configuration that was applied to the cluster. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Stamp">
/// Milliseconds since 1970, and always greater than the stamps of its ancestors.
/// </param>
/// <param name="Bundle">The id of its <see cref="ConfigBundle"/>. Empty if every node uses its own file.</param>
internal sealed record Revision(int Number, long Stamp, string Bundle, string Node, string Issuer, string Comment)
{
    /// <summary>The issuer of the revision with which the first join shares the inviting node's file.</summary>
    public const string JoinIssuer = "haactors join";

    /// <summary>The state before the first <c>config apply</c>. Its id is empty.</summary>
    public static readonly Revision OwnFiles = new(0, 0, "", "", "", "");

    /// <summary>The issuer of a revision that has published a renewed certificate without a command.</summary>
    public const string RenewalIssuer = "renewal";

    /// <summary>The start of the comment of a rollback, in all releases.</summary>
    public const string RollbackComment = "rollback to ";

    private const int IdLength = 12;

    /// <summary>
    /// Identifies the revision among those of all clusters. It depends only on properties that release 0.2 stores, so all nodes compute the
    /// same ids when they migrate their histories.
    /// </summary>
    [JsonIgnore]
    public string Id => Number == 0 ? "" : ConfigBundle.IdOf(Encoding.UTF8.GetBytes($"{Number} {Stamp} {Bundle} {Node}"))[..IdLength];

    [JsonIgnore]
    public bool IsRollback => Comment.StartsWith(RollbackComment, StringComparison.Ordinal);

    [JsonIgnore]
    public string Author => $"{Issuer} on {Node}";

    /// <summary>True if it has published renewed certificates without a command.</summary>
    [JsonIgnore]
    public bool IsRenewal => Issuer == RenewalIssuer && TextId is not null;

    /// <summary>The id of the first revision of its cluster.</summary>
    public string Site { get; init; } = "";

    /// <summary>The id of the revision that it replaced.</summary>
    public string Parent { get; init; } = "";

    /// <summary>Identifies the exported text that was applied, which may be applied again. Null for any other text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Origin { get; init; }

    /// <summary>The number in the first line of that text, unless it was an edit. Release 0.13 drops it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExportedAt { get; init; }

    /// <summary>If the revision has changed only files or variables: the id of the one that last changed the text, or else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TextId { get; init; }

    /// <summary>True if <c>config apply</c> has changed only files.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDeployment { get; init; }

    /// <summary>The coordinator's time of day in milliseconds since 1970, for display.</summary>
    public long Time { get; init; } = Stamp;
}

/// <summary>A line of revisions that the history does not descend from. It is kept until <c>config resolve</c>.</summary>
/// <param name="Lineage">The ids of <paramref name="Head"/> and its most recent ancestors, oldest first.</param>
internal sealed record Fork(Revision Head, ImmutableArray<string> Lineage);
