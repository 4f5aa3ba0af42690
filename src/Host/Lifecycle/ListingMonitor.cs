using HaActors.Net.Common;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the folders whose listing is overdue in the worker. Called once a second.</summary>
internal sealed class ListingMonitor(NodeProblems problems)
{
    // A hung mount can have many. The oldest suffice to find it.
    private const int MaxFolders = 8;

    private const int MaxPathLength = 200;

    private List<string> _reported = [];

    public void Check(DataPlaneCounters counters)
    {
        // The names come from the worker, and from the folder's owner.
        List<string> folders =
        [
            .. (counters.OverdueListings ?? []).Take(MaxFolders)
                .Select(path => PrintableText.Truncate(PrintableText.From(path), MaxPathLength)),
        ];
        foreach (var folder in _reported.Except(folders))
            problems.Clear(ProblemKind.Listing, folder);
        foreach (var folder in folders)
            problems.Raise(ProblemKind.Listing, folder, $"the listing of the folder {folder} hangs or is slow. Check its disk or mount.");
        _reported = folders;
    }
}
