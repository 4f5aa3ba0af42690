using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>The source of a configuration, read again on each reload.</summary>
/// <param name="Name">A file, or the command that generated the text.</param>
/// <param name="Read">Reads the settings as the given revision.</param>
internal sealed record ConfigSource(string Name, Func<HaConfigReader, int, ConfigResult> Read)
{
    public static ConfigSource FromFile(string file) => new(file, (reader, revision) => reader.ReadFile(file, revision));

    public static ConfigSource FromText(string name, ConfigText text) => new(name, (reader, revision) => reader.ReadText(text, revision));

    /// <summary>Creates a source that returns the result of an earlier read, without reading any file.</summary>
    public static ConfigSource FromPrevious(ConfigResult earlier) => new(
        "the previous configuration",
        (_, revision) => earlier with
        {
            Settings = earlier.Settings! with { Services = earlier.Settings.Services with { Revision = revision } },
        });
}
