namespace HaActors.PbmProtocol.Terminal;

/// <summary>
/// The terminal that output is formatted for. Redirected output has no screen and is written exactly as the node sent it.
/// </summary>
/// <param name="Width">In columns.</param>
/// <param name="HasColours">See https://no-color.org.</param>
public sealed record Screen(int Width, int Height, bool HasColours)
{
    private const string Escape = "\u001b[";

    /// <summary>Returns null if the output is not a terminal.</summary>
    public static Screen? FromConsole() => Console.IsOutputRedirected
        ? null
        : new Screen(
            Math.Max(Console.WindowWidth, 40),
            Math.Max(Console.WindowHeight, 10),
            string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
                && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb"));

    /// <summary>Formats a node's reply. Tables are fitted to the screen; other text is unchanged.</summary>
    public string FormatReply(Answer reply) =>
        reply.Table is { } table && table.Rows.All(row => row.Count == table.Head.Count)
            ? TableLayout.Fit(table, this, DateTimeOffset.UtcNow)
            : reply.Text;

    /// <summary>Colours a state as HAProxy's stats page does: red for down, green for healthy.</summary>
    /// <param name="padded">The same text with its padding.</param>
    public string ColourByState(string text, string padded) => !HasColours ? padded : text switch
    {
        "down" or "unreachable" or "silent" or "failed" or "bad" => ApplyAnsiStyle(31, padded),
        "drain" or "draining" or "maint" or "maintenance" or "going-up" or "going-down" or "joining" or "leaving" or "exiting"
            or "warning" => ApplyAnsiStyle(33, padded),
        "up" or "usable" or "master" or "ready" or "good" => ApplyAnsiStyle(32, padded),
        _ => padded,
    };

    public string Bold(string text) => HasColours ? ApplyAnsiStyle(1, text) : text;

    /// <summary>Highlights the selected row.</summary>
    public string Highlight(string text) => HasColours ? ApplyAnsiStyle(7, text) : text;

    private static string ApplyAnsiStyle(int code, string text) => $"{Escape}{code}m{text}{Escape}0m";
}
