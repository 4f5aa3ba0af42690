namespace HaActors.Host.Revisions;

/// <summary>A merge that waits for consent, with its result for each kind of consent. It holds no parsed lines.</summary>
/// <param name="NeedsOperator">True if the same content on all nodes does not resolve it.</param>
internal sealed record MergeConflict(OriginalFile IfSameOnAllNodes, OriginalFile IfExplicit, bool NeedsOperator);

/// <summary>Applies the changes of a node's password file or admitting list to the cluster's version, entry by entry. Has no I/O.</summary>
internal static class EntryMerge
{
    /// <summary>Returns the file as stale, with a <see cref="OriginalFile.Conflict"/>, or with the merged content.</summary>
    /// <param name="head">The number of the latest revision.</param>
    public static OriginalFile Run(MergeInput input, int head)
    {
        var file = input.File;
        var differences = input.ListDifferences().Select(each => new Difference(each.Key, MergeTable.Decide(each.Facts))).ToList();
        if (IsStale(input, differences))
        {
            var leftOut = DescribeLeftOut(input, differences);
            return file with { State = OriginalState.Stale, Seen = file.Digest, SeenAt = head, LeftOut = leftOut };
        }

        var conflicts = differences.FindAll(each => each.Needs is MergeConsent.SameOnAllNodes or MergeConsent.Explicit);
        if (conflicts.Count == 0)
            return Apply(input, differences, MergeConsent.None);
        var conflict = new MergeConflict(
            Apply(input, differences, MergeConsent.SameOnAllNodes),
            Apply(input, differences, MergeConsent.Explicit),
            conflicts.Exists(each => NeedsOperator(input, each)));
        // The whole file waits, and so do its changes that need no consent.
        var waiting = differences.Where(each => each.Needs == MergeConsent.None).Concat(conflicts);
        return file with { Conflict = conflict, Undone = DescribeUndone(input, conflicts), LeftOut = DescribeLeftOut(input, waiting) };
    }

    /// <summary>True if the file has nothing to apply. With an export, an unchanged file never brings a revoked entry back.</summary>
    private static bool IsStale(MergeInput input, List<Difference> differences)
    {
        if (differences.Count == 0)
            return !input.File.IsChanged;
        return differences.TrueForAll(each => each.Needs == MergeConsent.WholeFile)
            || (input is { Deployment.IsExport: true, File.IsChanged: false } && differences.Exists(each => each.IsExplicit));
    }

    /// <summary>
    /// The command must not succeed without a removal, nor a deployment without an entry that it adds again. That addition makes a file
    /// equal to the outdated ones on other nodes.
    /// </summary>
    private static bool NeedsOperator(MergeInput input, Difference conflict) =>
        conflict.IsExplicit && (!input.Local.Has(conflict.Key) || input is { Deployment: not null, File.IsChanged: true });

    private static OriginalFile Apply(MergeInput input, List<Difference> differences, MergeConsent consent)
    {
        var leftOut = differences.FindAll(each => each.Needs > consent);
        var undone = differences.Where(each => each.Needs <= consent)
            .Where(each => each.Needs != MergeConsent.None || input.Local.HasSame(each.Key, input.Earlier));
        return input.File with
        {
            Merged = Join(input.Local, input.Cluster, [.. leftOut.Select(each => each.Key)], differences.Count),
            LeftOut = DescribeLeftOut(input, leftOut),
            Undone = DescribeUndone(input, undone),
        };
    }

    private static byte[] Join(EntryFile local, EntryFile cluster, HashSet<string> leftOut, int differences)
    {
        if (leftOut.Count == 0)
            return local.Content;
        if (leftOut.Count == differences)
            return cluster.Content;
        var own = local.Lines.Select(line => leftOut.Contains(line.Key) ? cluster.Find(line.Key) : line).OfType<EntryLine>();
        return EntryFile.Join(own.Concat(cluster.Lines.Where(line => leftOut.Contains(line.Key) && !local.Has(line.Key))));
    }

    private static string DescribeUndone(MergeInput input, IEnumerable<Difference> undone) =>
        new EntryReport(input.Local, input.Cluster).DescribeUndone(undone.Select(each => each.Key));

    private static string DescribeLeftOut(MergeInput input, IEnumerable<Difference> leftOut) =>
        new EntryReport(input.Local, input.Cluster).DescribeLeftOut(leftOut.Select(each => each.Key), input.Log);

    private sealed record Difference(string Key, MergeConsent Needs)
    {
        public bool IsExplicit => Needs == MergeConsent.Explicit;
    }
}
