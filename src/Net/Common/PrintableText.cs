namespace HaActors.Net.Common;

/// <summary>
/// Sanitizes external text, such as a server's status line, for a terminal or the log. Control characters become question marks, because
/// they could end the line or control the terminal.
/// </summary>
public static class PrintableText
{
    public static string From(string text) =>
        text.Any(char.IsControl) ? string.Concat(text.Select(c => char.IsControl(c) ? '?' : c)) : text;
}
