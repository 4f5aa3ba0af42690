namespace HaActors.Host.Import;

/// <summary>Collects warnings about settings that were dropped or changed during an import, each with its file and line number.</summary>
internal sealed class ImportWarnings
{
    private readonly HashSet<(string File, int Line, string Text)> _all = [];

    public void Add(Statement at, string text) => _all.Add((at.File, at.Line, text));

    /// <summary>Writes the warnings as <c>FILE:LINE: TEXT</c>, sorted by file and line.</summary>
    public void Write(TextWriter errors)
    {
        foreach (var (file, line, text) in _all.OrderBy(r => r.File, StringComparer.Ordinal).ThenBy(r => r.Line).ThenBy(r => r.Text, StringComparer.Ordinal))
            errors.WriteLine($"{file}:{line}: {text}");
    }
}
