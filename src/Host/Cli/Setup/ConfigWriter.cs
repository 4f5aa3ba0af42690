using System.Collections.Immutable;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Cli.Setup;

/// <summary>
/// Builds a configuration from command-line switches. Each line records its switch, so that errors refer to what the user typed.
/// </summary>
internal sealed class ConfigWriter
{
    private readonly List<(string Text, string Source)> _lines = [];

    /// <param name="source">The switch that the line comes from, or empty.</param>
    public ConfigWriter AddLine(string line = "", string source = "")
    {
        _lines.Add((line, source));
        return this;
    }

    public ConfigText ToText() => new(
        string.Concat(_lines.Select(line => $"{line.Text}\n")),
        [.. _lines.Select(line => line.Source).Append("")],
        ImmutableArray<ConfigError>.Empty);
}
