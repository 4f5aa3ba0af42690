using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>A row of <c>config history</c>.</summary>
/// <param name="Running">True for the latest revision whose configuration this node runs.</param>
/// <param name="Fork">True for a revision that conflicts with this node's history.</param>
internal sealed record RevisionRow(
    int Revision, bool Running, string Time, string Node, string By, string Comment, string Id, string Parent, string Site, bool Fork)
{
    /// <summary>The forks come first, so that the last row is the latest revision.</summary>
    public static IReadOnlyList<RevisionRow> List(RevisionHistory history, string runningBundle)
    {
        var running = history.Revisions.LastOrDefault(revision => revision.Bundle == runningBundle);
        return
        [
            .. from each in history.Forks.Select(fork => fork.Head).Concat(history.Revisions)
               let time = $"{DateTimeOffset.FromUnixTimeMilliseconds(each.Time):s}Z"
               select new RevisionRow(
                   each.Number, each == running, time, each.Node, each.Issuer, each.Comment, each.Id, each.Parent, each.Site,
                   Fork: !history.Contains(each)),
        ];
    }
}
