using System.Text.RegularExpressions;

namespace HaActors.Lab.Tests.Install;

/// <summary>The commands of the installation pages, grouped by heading. Tracks which groups a test has used.</summary>
internal sealed partial class InstallPage
{
    private readonly Dictionary<string, string> _commands = [];

    public InstallPage(params string[] files)
    {
        foreach (var section in files.SelectMany(file => Heading().Split(File.ReadAllText(file))))
        {
            var untagged = Block().Matches(section).Where(match => match.Groups["tag"].Length == 0);
            var commands = string.Concat(untagged.Select(match => match.Groups["text"].Value));
            if (commands.Length > 0)
                _commands.Add(section.Split('\n')[0], commands);
        }
    }

    /// <summary>The headings whose commands have not been used.</summary>
    public IEnumerable<string> UnusedHeadings => _commands.Keys;

    public string TakeCommands(string heading) =>
        _commands.Remove(heading, out var commands)
            ? commands
            : throw new InvalidOperationException($"The manual has no commands under \"{heading}\"");

    [GeneratedRegex("^##+ ", RegexOptions.Multiline)]
    private static partial Regex Heading();

    /// <summary>Configuration, and the commands that other tests run, have a language tag.</summary>
    [GeneratedRegex("^```(?<tag>[a-z]*)\n(?<text>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
