namespace HaActors.Import.Review;

/// <summary>The blockers of a verdict, divided by whether the operator has accepted their loss.</summary>
/// <param name="ids">The values of <c>--accept</c>.</param>
internal sealed class BlockerList(IReadOnlyCollection<Blocker> all, IReadOnlyCollection<string> ids)
{
    /// <summary>True for a join. The cluster already serves, and the operator may have corrected it by hand.</summary>
    public bool AcceptsClosures { get; init; }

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
            if (IsAcceptable(same.First()))
                yield return $"  To continue all the same, add: --accept {same.First().Id}";
        }
    }

    public IEnumerable<string> FormatAccepted() =>
    [
        .. Accepted.Select(blocker => $"Accepted: {blocker.Title} {blocker.Closure?.Sentence}".TrimEnd().ReplaceLineEndings(@"\n")),
        .. ids.Except(Accepted.Select(blocker => blocker.Id)).Select(id => all.Any(blocker => blocker.Id == id)
            ? $"--accept {id} has no effect: a service would be down, so this must be corrected."
            : $"--accept {id} has no effect: no loss has this ID."),
    ];

    private bool IsAccepted(Blocker blocker) => IsAcceptable(blocker) && ids.Contains(blocker.Id);

    private bool IsAcceptable(Blocker blocker) => !blocker.IsFatal && (AcceptsClosures || blocker.Closure is not { IsTotal: true });
}
