namespace HaActors.Import.Review;

/// <summary>The blockers of a verdict, divided by whether the operator has accepted their loss.</summary>
/// <param name="ids">The values of <c>--accept</c>.</param>
internal sealed class BlockerList(IReadOnlyCollection<Blocker> all, IReadOnlyCollection<string> ids)
{
    public List<Blocker> Open => [.. all.Where(blocker => !IsAccepted(blocker))];

    public List<Blocker> Accepted => [.. all.Where(IsAccepted)];

    /// <summary>Blockers with the same text and advice are shown once.</summary>
    public IEnumerable<string> FormatOpen()
    {
        foreach (var same in Open.GroupBy(blocker => string.Concat((blocker with { At = null }).Format())))
        {
            foreach (var line in same.First().Format())
                yield return line;
            if (same.Skip(1).Select(each => each.At).OfType<Statement>().ToList() is [_, ..] others)
                yield return $"  Also at {string.Join(", ", others.Select(at => $"{Path.GetFileName(at.File)}:{at.Line}"))}.";
            if (!same.First().IsFatal)
                yield return $"  To continue all the same, add: --accept {same.First().Id}";
        }
    }

    public IEnumerable<string> FormatAccepted() =>
    [
        .. Accepted.Select(blocker => $"Accepted: {blocker.Title}".ReplaceLineEndings(@"\n")),
        .. ids.Except(Accepted.Select(blocker => blocker.Id)).Select(id => $"--accept {id} has no effect: no loss has this ID."),
    ];

    private bool IsAccepted(Blocker blocker) => !blocker.IsFatal && ids.Contains(blocker.Id);
}
