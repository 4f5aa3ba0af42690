using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Common;

/// <summary>Reads the values that release 0.5 reports only in its wording. Nodes also send that wording, for their peers of 0.5.</summary>
public static partial class Release05Texts
{
    /// <summary>The end of the check detail for <see cref="CheckMarks.Successor"/>.</summary>
    public const string Successor = " after a failover";

    /// <summary>The end of the check detail for <see cref="CheckMarks.Slow"/>.</summary>
    public const string Slow = " (only slow)";

    /// <summary>Returns the marks that a node has sent or, if it has sent none, those that its wording implies.</summary>
    public static CheckMarks MarksOf(ClusterMessages.ServerHealth health) => health.Marks ?? ReadMarks(health);

    /// <summary>Whether a rollout's error only means that another change was in the way, or that the node was busy.</summary>
    public static bool IsWorthRetrying(string error) => error.Contains("try again", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a rollout's error means that a node is publishing files.</summary>
    public static bool IsPublicationInTheWay(string error) => error.Contains("is publishing changed files", StringComparison.Ordinal);

    /// <summary>Whether the result of a preview means that there is nothing to change.</summary>
    public static bool IsNoChange(string result) => result == "Nothing was changed.";

    private static CheckMarks ReadMarks(ClusterMessages.ServerHealth health)
    {
        var marks = CheckMarks.None;
        if (health.Check == nameof(ProbeCode.L7OK) && health.Detail.Contains("primary", StringComparison.Ordinal))
            marks |= CheckMarks.Primary;
        if (health.Detail.EndsWith(Successor, StringComparison.Ordinal))
            marks |= CheckMarks.Successor;
        if (health.Detail.Contains(ProbeResult.ConfirmedBy, StringComparison.Ordinal))
            marks |= CheckMarks.Confirmed;
        if (health.Detail.EndsWith(Slow, StringComparison.Ordinal))
            marks |= CheckMarks.Slow;
        return marks;
    }
}
