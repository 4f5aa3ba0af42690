using System.Collections.Immutable;
using System.Security.Cryptography;

namespace HaActors.Host.Config;

/// <summary>What one pass over a configuration found: errors, each once, and the keys that were asked for.</summary>
internal sealed class ConfigReading
{
    private readonly List<ConfigError> _errors = [];
    private readonly List<Section> _sections = [];
    private readonly List<WrittenValue> _contents = [];
    private ILookup<string, ConfigValue?>? _found;

    /// <summary>Of the node's configuration file; empty: the text stands in none.</summary>
    public string Folder { get; init; } = "";

    /// <summary>Whom programs run as whose own block does not say (<c>ha.node.script-user</c>).</summary>
    public string ScriptUser { get; set; } = "";

    /// <summary>Fingerprints of files that the configuration names, as values of their own: a renewed file is a change.</summary>
    public IEnumerable<WrittenValue> Contents => _contents;

    public ImmutableArray<ConfigError> Errors => [.. _errors.Distinct()];

    /// <summary>Paths of all keys asked for.</summary>
    public IEnumerable<string> Keys => Asked.Select(asked => asked.Path).Distinct();

    // Only errors need these paths, and a large site has a hundred thousand of them.
    private IEnumerable<(string Path, ConfigValue? Value)> Asked => _sections.SelectMany(section => section.Asked);

    /// <param name="path">Of the value that names the file, or a folder with it.</param>
    public void NoteContent(string path, string fingerprint, string file) =>
        _contents.Add(new WrittenValue($"{path}[{Path.GetFileName(file)}]", fingerprint, file));

    /// <summary>Notes what is in a file, so that a reload sees that it has changed; one that cannot be read is somebody else's error.</summary>
    /// <param name="path">As of <see cref="NoteContent"/>.</param>
    public void NoteFile(string path, string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            NoteContent(path, Convert.ToHexStringLower(SHA256.HashData(stream)), file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
        }
    }

    /// <summary>The fingerprint that was noted for a file; empty if there is none.</summary>
    public string ContentOf(string? file) => file is null ? "" : _contents.FindLast(content => content.Source == file)?.Value ?? "";

    /// <summary>A section was asked for its first key.</summary>
    public void NoteRead(Section section) => _sections.Add(section);

    /// <summary>Once all is read: the value that counted for a key, which may stand in a block of defaults; null: there was none, or nobody asked.</summary>
    public ConfigValue? Found(string path) => (_found ??= Asked.ToLookup(asked => asked.Path, asked => asked.Value))[path].LastOrDefault();

    /// <param name="value">As written: secrets do not get into the error.</param>
    public void Fail(string path, string? value, string rule, string source) =>
        _errors.Add(value is null
            ? new ConfigError(path, null, rule, source)
            : new ConfigError(
                path, Secrets.Shown(path, value), RuleSecrets.HideInMessage(path, value, rule + LikelyCause.OfValue(path, value)), source));

    public void Fail(ConfigValue value, string rule) =>
        Fail(value.Path, (value as ConfigScalar)?.Text, rule, value.Source);
}
