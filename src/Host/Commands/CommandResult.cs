using System.Collections.Immutable;
using HaActors.Host.Revisions;
using HaActors.PbmProtocol;

namespace HaActors.Host.Commands;

/// <summary>The result of a management command.</summary>
/// <param name="Ok">False if the command was rejected or failed; <paramref name="Text"/> then has the reason.</param>
public sealed record CommandResult(bool Ok, string Text)
{
    internal static readonly CommandResult NoChange = new(true, "Nothing was changed.") { Changed = false, Differs = false };

    /// <summary>
    /// False if there was nothing to do, which some commands report as a failure. Null if the command does not report this, in which case
    /// success is taken to mean that something changed.
    /// </summary>
    public bool? Changed { get; init; }

    /// <summary>Whether a configuration differed from the active one, also in a dry run. Null for other commands.</summary>
    public bool? Differs { get; init; }

    /// <summary>The lines of <see cref="ConfigDiff"/>, if a configuration was compared with the active one. Otherwise null.</summary>
    public IReadOnlyList<string>? Changes { get; init; }

    /// <summary>The addresses, frontends, ports and sites that a configuration removes. Null for other commands.</summary>
    public IReadOnlyList<string>? Removed { get; init; }

    /// <summary>True if a change has failed after its activation, so that the nodes return to the previous revision.</summary>
    public bool IsRolledBack { get; init; }

    /// <summary>Whether the draft of a node's own file takes effect only with a restart. Null for other commands.</summary>
    public bool? NeedsRestart { get; init; }

    /// <summary>True for a failure that may not recur, because the node was busy or rejoining its cluster.</summary>
    public bool IsTransient { get; init; }

    /// <summary>
    /// A warning about a successful result, or null. It is not appended to the result text, because that text may be JSON.
    /// </summary>
    public string? Warning { get; init; }

    /// <summary>For a refusal that an operator at a terminal can overrule; otherwise null.</summary>
    public Confirmation? Confirmation { get; init; }

    /// <summary>The cells of the text, if it is a table for a terminal.</summary>
    public TextTable? Table { get; init; }

    /// <summary>The nodes that may be serving clients and have not confirmed the change. The text names them too.</summary>
    public ImmutableArray<string> Unreached { get; init; } = [];

    /// <summary>True if the token's limits do not allow the command.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>The verdict of a canary: passed, failed or too-little-traffic. Null if there is none.</summary>
    public string? Verdict { get; init; }

    /// <summary>The figures behind <see cref="Verdict"/>.</summary>
    public CanaryReport? Canary { get; init; }

    /// <summary>Replaces the client's exit status for a failure.</summary>
    public int? ExitStatus { get; init; }

    /// <summary>For a failed configuration change.</summary>
    internal Retry Retry { get => field == Retry.Never && IsTransient ? Retry.Later : field; init; }
}
