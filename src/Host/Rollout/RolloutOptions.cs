namespace HaActors.Host.Rollout;

/// <summary>The options that the operator has chosen for one configuration change.</summary>
/// <param name="Issuer">Recorded in the history and in events.</param>
internal sealed record RolloutOptions(string Issuer, Action<string> Progress)
{
    /// <summary>Limits a revision's comment, so that the longest history fits into a cluster message.</summary>
    public const int MaxCommentLength = 200;

    /// <inheritdoc cref="RolloutRequest.Prepare.IsPublication"/>
    public bool IsPublication { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>True if the operator is at a terminal, and can confirm a change about which a script would only be warned.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>True if the operator allows the change to remove services, empty a list, or undo an edit from another node.</summary>
    public bool AllowsRemoval { get; init; }

    /// <summary>True if the operator accepts the risk of a fork from a change without a majority of the nodes.</summary>
    public bool AllowsMinority { get; init; }

    /// <summary>True to watch the services and undo the change if one goes down. If false, the change is kept regardless.</summary>
    public bool Watches { get; init; } = true;

    /// <summary>The change is applied only if this is the cluster's current revision. Null means no such condition.</summary>
    public int? IfRevision { get; init; }

    /// <inheritdoc cref="SharedFiles.Deployment.Published"/>
    public IReadOnlyList<string> Published { get; init; } = [];

    /// <summary>The environment variables that take this node's value.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>True if a rollback also gives the variables their earlier values.</summary>
    public bool RestoresVariables { get; init; }

    public string Comment { get; init; } = "";

    /// <summary>
    /// For a change of only files or variables. It has no watch, as for a reload of a single node. An unrelated failure of a server must
    /// not bring a deleted user back.
    /// </summary>
    public RolloutOptions ForPublication(string comment) =>
        this with { Watches = false, IsPublication = true, Comment = comment[..Math.Min(comment.Length, MaxCommentLength)] };
}
