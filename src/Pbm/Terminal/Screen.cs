namespace HaActors.Pbm.Terminal;

/// <summary>The terminal that answers go to. A file or a program gets them as the node wrote them instead.</summary>
/// <param name="Width">Columns.</param>
/// <param name="HasColours">See https://no-color.org.</param>
internal sealed record Screen(int Width, int Height, bool HasColours)
{
    private const string Escape = "\u001b[";

    /// <summary>Null: the output is no terminal.</summary>
    public static Screen? OfConsole() => Console.IsOutputRedirected
        ? null
        : new Screen(
            Math.Max(Console.WindowWidth, 40),
            Math.Max(Console.WindowHeight, 10),
            string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR")) && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb"));

    /// <summary>An answer of a node: tables fit the screen, other texts stay as they are.</summary>
    public string Show(string answer) => TextTable.Read(answer) is { } table ? TableLayout.Fit(table, this, DateTimeOffset.UtcNow) : answer;

    /// <summary>Text in the colour of what it says, as HAProxy's page has them: red for what is down, green for what is well.</summary>
    /// <param name="padded">The same with the blanks around it.</param>
    public string Coloured(string text, string padded) => !HasColours ? padded : text switch
    {
        "down" or "unreachable" or "silent" or "failed" or "bad" => Paint(31, padded),
        "drain" or "draining" or "maint" or "going-up" or "going-down" or "joining" or "leaving" or "exiting" or "warning" => Paint(33, padded),
        "up" or "master" or "ready" or "good" => Paint(32, padded),
        _ => padded,
    };

    public string Bold(string text) => HasColours ? Paint(1, text) : text;

    /// <summary>For the row that keys are about.</summary>
    public string Chosen(string text) => HasColours ? Paint(7, text) : text;

    private static string Paint(int code, string text) => $"{Escape}{code}m{text}{Escape}0m";
}
