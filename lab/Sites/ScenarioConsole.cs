using Spectre.Console;

namespace HaActors.Lab.Sites;

/// <summary>Prints scenario output. A capable terminal gets colours and a progress line; files and pipes get plain text.</summary>
public sealed class ScenarioConsole
{
    private const string Clear = "\r\e[2K";

    private readonly IAnsiConsole _console = AnsiConsole.Console;
    private readonly int _width = AnsiConsole.Profile.Width;
    private bool _isWaiting;

    public ScenarioConsole()
    {
        // Disable the console library's line wrapping: a terminal wraps long lines itself, and in a file they should stay whole.
        _console.Profile.Width = short.MaxValue;
        _console.Profile.Capabilities.Ansi &= !Console.IsOutputRedirected;
    }

    public void WriteTitle(string title)
    {
        WriteParts();
        WriteParts(new Text($"== {title}", new Style(Color.Aqua, decoration: Decoration.Bold)));
    }

    public void WriteLine(string text = "") => WriteParts(new Text(text));

    public void WriteCheck(bool passed, string description) =>
        WriteParts(
            new Text($"   {(passed ? "ok    " : "BROKEN")} ", new Style(passed ? Color.Green : Color.Red, decoration: Decoration.Bold)),
            new Text(description));

    /// <summary>Prints the overall result.</summary>
    public void WriteResult(bool passed, string text) =>
        WriteParts(new Text(text, new Style(passed ? Color.Green : Color.Red, decoration: Decoration.Bold)));

    /// <summary>Shows the awaited condition and the elapsed time. The next line overwrites it.</summary>
    public void ShowProgress(string what, TimeSpan since)
    {
        if (!_console.Profile.Out.IsTerminal || !_console.Profile.Capabilities.Ansi)
            return;

        var line = $"   {since.TotalSeconds,5:0.0} s {what}";
        Console.Write(Clear + line[..Math.Min(line.Length, _width - 1)]);
        _isWaiting = true;
    }

    private void WriteParts(params IEnumerable<Text> parts)
    {
        if (_isWaiting)
            Console.Write(Clear);

        _isWaiting = false;
        foreach (var part in parts)
            _console.Write(part);

        _console.WriteLine();
    }
}
