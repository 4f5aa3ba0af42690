namespace HaActors.Import;

/// <summary>Carries the comments of the input over to the output. Parsers add comments and statements in the order of the file.</summary>
internal sealed class SourceComments
{
    private readonly List<(string[] Text, Statement? Line, Statement? Section)> _comments = [];
    private readonly List<string> _pending = [];
    private Statement? _last;
    private Statement? _section;
    private bool _followsStatement;

    public void Add(string file, int line, string text)
    {
        if (_last?.File == file && _last.Line == line)
            _comments.Add(([text], _last, _section));
        else
            _pending.Add(text);
    }

    public void AddStatement(Statement statement, bool startsSection)
    {
        if (startsSection || statement.File != _section?.File)
            _section = statement;
        _last = statement;
        _followsStatement = true;
        Attach(statement);
    }

    /// <summary>Comments between a statement and an empty line are not about the next statement.</summary>
    public void EndParagraph()
    {
        if (_followsStatement)
            EndBlock();
        _followsStatement = false;
    }

    public void EndBlock() => Attach(null);

    /// <summary>
    /// Puts each comment above the value that its line became. Otherwise it goes above its section, or to the top, and quotes its line.
    /// </summary>
    public void WriteTo(HoconBlock root)
    {
        EndBlock();
        var places = root.ListPlaces().Where(place => place.At is not null).ToLookup(place => (place.At!.File, place.At.Line));
        foreach (var (text, line, section) in _comments)
        {
            var key = line?.Keyword is "default_backend" ? "backend" : line?.Keyword ?? "";
            var place = PlacesOf(line).FirstOrDefault()
                ?? PlacesOf(section).Select(each => (each as HoconField)?.Block?.Find(key)).FirstOrDefault(field => field is not null);
            var comments = (place ?? PlacesOf(section).FirstOrDefault() ?? root.Find("ha")!).Comments;
            comments.AddRange(text.Select(each => $"#{each.TrimEnd()}"));
            if (place is null && line is not null && line != section)
                comments.Add($"#   ({line})".ReplaceLineEndings(" "));
        }

        IEnumerable<HoconPlace> PlacesOf(Statement? line) => line is null ? [] : places[(line.File, line.Line)];
    }

    private void Attach(Statement? line)
    {
        if (_pending.Count > 0)
            _comments.Add(([.. _pending], line, _section));
        _pending.Clear();
    }
}
