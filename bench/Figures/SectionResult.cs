namespace HaActors.Bench.Figures;

/// <summary>The figures of one benchmark.</summary>
/// <param name="Tables">The Markdown for its section of docs/figures.md.</param>
internal sealed record SectionResult(string Tables, SummaryRow[] Summary)
{
    /// <summary>The share of the machine's CPU time that was in use before the run, 0-1.</summary>
    public double LoadBefore { get; init; }

    /// <summary>A paragraph above the README's table.</summary>
    public string? Headline { get; init; }
}

/// <summary>A row of the README's table.</summary>
internal sealed record SummaryRow(string Label, string Ours, string KeepalivedAndHaproxy, string Nginx = "");
