using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;

namespace HaActors.Host.Rollout;

/// <summary>One change that <see cref="RolloutSteps"/> rolls out.</summary>
/// <param name="Base">The history whose head it replaces.</param>
internal sealed record RolloutChange(RevisionHistory Base, RolloutOptions Options)
{
    /// <summary>The id of the bundle. Empty for the nodes' own files.</summary>
    public string Bundle { get; init; } = "";

    /// <inheritdoc cref="RolloutRequest.Prepare.Resolves"/>
    public string[] Resolves { get; init; } = [];

    /// <summary>Describes what the file would undo because it is out of date, or null.</summary>
    public StaleFile? StaleFile { get; init; }

    /// <inheritdoc cref="Revision.Origin"/>
    public string? Origin { get; init; }

    /// <inheritdoc cref="Revision.ExportedAt"/>
    public int? ExportedAt { get; init; }

    /// <summary>The files of this machine that the change publishes, unless the operator has named them.</summary>
    public IReadOnlyList<OriginalFile> Taken { get; init; } = [];

    /// <inheritdoc cref="AppliedFiles.Published"/>
    public List<string> Published { get; init; } = [];

    public bool IsRollback { get; init; }

    /// <summary>True if only files or variables change.</summary>
    public bool KeepsText { get; init; }

    /// <summary>The digests of the files that were read on this machine, by path.</summary>
    public Dictionary<string, string> Supplied { get; init; } = [];

    /// <summary>See <see cref="FileChanges.DescribeReplaced"/>.</summary>
    public string? Replaced => Options.Issuer == Revision.RenewalIssuer ? null : FileChanges.DescribeReplaced(Taken);
}
