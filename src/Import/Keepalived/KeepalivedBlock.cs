using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Import.Keepalived;

/// <summary>
/// A keepalived statement and the contents of its braces. The whole file is also represented as a block, whose <c>Head</c> is a
/// placeholder.
/// </summary>
/// <param name="Inner">Empty for a plain statement.</param>
internal sealed record KeepalivedBlock(Statement Head, ImmutableArray<KeepalivedBlock> Inner)
{
    public string Keyword => Head.Keyword;

    /// <summary>True if the block was left out of the output, so that built-in differences do not affect it.</summary>
    public bool IsSkipped { get; set; }

    /// <summary>Returns the last nested statement with the keyword, or null.</summary>
    public KeepalivedBlock? FindLast(string keyword) => Inner.LastOrDefault(inner => inner.Keyword == keyword);

    /// <summary>
    /// Like <see cref="FindLast"/>, but also marks the first words as translated, both in the returned statement and in the earlier
    /// statements that it overrides.
    /// </summary>
    public Statement? Consume(string keyword, int words = 2)
    {
        foreach (var inner in Inner.Where(inner => inner.Keyword == keyword))
            inner.Head.Consume(words);
        return FindLast(keyword)?.Head;
    }

    /// <summary>Consumes a setting and returns its value; empty if there is none.</summary>
    public string ReadValue(string keyword) => Consume(keyword)?[1] ?? "";

    /// <summary>Consumes a setting and returns all its arguments; empty if there is none.</summary>
    public string ReadText(string keyword) => string.Join(' ', Consume(keyword, int.MaxValue)?.Arguments ?? []);

    /// <summary>
    /// Reads a setting in seconds and marks it as translated. An invalid value stays unmarked, so that it is later reported as not
    /// imported.
    /// </summary>
    public TimeSpan? ReadDuration(string keyword)
    {
        var duration = ImportDurations.TryParse(FindLast(keyword)?.Head[1] ?? "", 1000);
        Consume(keyword, duration is null ? 0 : 2);
        return duration;
    }

    /// <summary>
    /// Reads a whole-number setting and marks it as translated. An invalid value stays unmarked, so that it is later reported as not
    /// imported.
    /// </summary>
    public int? ReadNumber(string keyword)
    {
        var isValid = int.TryParse(FindLast(keyword)?.Head[1], NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        Consume(keyword, isValid ? 2 : 0);
        return isValid ? number : null;
    }

    /// <summary>Marks the block and its contents as handled but skipped, and returns the statement that opens the block.</summary>
    public Statement ConsumeAll()
    {
        IsSkipped = true;
        return ConsumeRecursively();
    }

    private Statement ConsumeRecursively()
    {
        foreach (var inner in Inner)
            inner.ConsumeRecursively();
        return Head.Consume();
    }
}
