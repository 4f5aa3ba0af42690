using System.Collections.Immutable;
using System.Text;
using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>
/// Loads a configuration file and expands its includes. Relative includes are resolved against the including file; a missing file or a
/// cycle is an error. Later statements override earlier ones, as the HOCON specification requires. If the HOCON parser handled includes
/// itself, an included file would always take precedence, and a shared file would override a node's own settings.
/// </summary>
internal sealed class ConfigLoader
{
    /// <summary>
    /// The maximum length of a configuration with all includes. It is far above any real configuration, so a longer file is assumed to have
    /// been specified by mistake.
    /// </summary>
    internal const int MaxLength = 4 * 1024 * 1024;

    private readonly StringBuilder _text = new();
    private readonly ImmutableArray<string>.Builder _lines = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<ConfigError>.Builder _errors = ImmutableArray.CreateBuilder<ConfigError>();
    private readonly List<string> _includeStack = [];
    private int _bytesRead;

    public static ConfigText Load(string file)
    {
        var loader = new ConfigLoader();
        loader.AppendFile(file, file);
        return new ConfigText(loader._text.ToString(), loader._lines.ToImmutable(), loader._errors.ToImmutable());
    }

    /// <summary>Loads a text that is not from a file, and therefore cannot include one.</summary>
    public static ConfigText FromText(string name, string content)
    {
        var loader = new ConfigLoader();
        content = content.TrimStart('\uFEFF').ReplaceLineEndings("\n");
        foreach (var include in HoconScanner.FindIncludes(content))
            loader.Fail("include is allowed only when the configuration is loaded from a file", $"{name}:{LineAt(content, include.Start)}");
        loader.AppendText(name, content, 0, content.Length);
        return new ConfigText(loader._text.ToString(), loader._lines.ToImmutable(), loader._errors.ToImmutable());
    }

    private void AppendFile(string file, string source)
    {
        if (file.Trim().Length == 0 || file.Contains('\0', StringComparison.Ordinal))
        {
            Fail("a file name must not be empty or contain NUL characters", source);
            return;
        }

        var full = Path.GetFullPath(file);
        if (_includeStack.Contains(full))
        {
            Fail($"include \"{file}\" is circular: {string.Join(" -> ", _includeStack.Append(full).Select(Path.GetFileName))}", source);
            return;
        }

        string content;
        try
        {
            content = Read(full);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var reason = e switch
            {
                FileNotFoundException or DirectoryNotFoundException => "there is no such file",
                _ when Directory.Exists(full) => "it is a directory",
                _ => e.Message,
            };
            Fail(_includeStack.Count == 0 ? $"cannot read the configuration: {reason}" : $"cannot include {full}: {reason}", source);
            return;
        }

        _includeStack.Add(full);
        ExpandIncludes(file, full, content);
        _includeStack.RemoveAt(_includeStack.Count - 1);
    }

    /// <summary>
    /// Stops at the length limit, because a device file may be endless and repeated includes can grow without bound. Bytes that are not
    /// valid Unicode are decoded as replacement characters instead of causing an error, because they may be in a comment, where they are
    /// harmless.
    /// </summary>
    private string Read(string full)
    {
        using var file = File.OpenRead(full);
        using var content = new MemoryStream();
        var buffer = new byte[4096];
        while (file.Read(buffer) is > 0 and var count)
        {
            content.Write(buffer, 0, count);
            _bytesRead += count;
            if (_bytesRead > MaxLength)
                throw new IOException($"the configuration with all its includes is longer than {MaxLength} characters");
        }

        var bytes = content.GetBuffer().AsSpan(0, (int)content.Length);
        var text = FileText.Decode(bytes, out var isUtf);
        return (isUtf ? text : Encoding.UTF8.GetString(bytes)).ReplaceLineEndings("\n");
    }

    private void ExpandIncludes(string file, string full, string content)
    {
        var done = 0;
        foreach (var include in HoconScanner.FindIncludes(content))
        {
            AppendText(file, content, done, include.Start);
            done = include.End;
            if (done < content.Length && content[done] == ',')
                done++;
            var source = $"{file}:{LineAt(content, include.Start)}";
            if (include.Include!.NamesFile && include.Include.Target.Length > 0)
                AppendFile(Path.Combine(Path.GetDirectoryName(full)!, include.Include.Target), source);
            else
                Fail("only files can be included", source);
            if (_bytesRead > MaxLength)
                return;
        }

        AppendText(file, content, done, content.Length);
    }

    private void AppendText(string file, string content, int start, int end)
    {
        var (shown, line) = (DisplayPath(file, Environment.CurrentDirectory), LineAt(content, start));
        foreach (var part in content[start..end].Split('\n'))
        {
            _text.Append(part).Append('\n');
            _lines.Add($"{shown}:{line++}");
        }
    }

    private void Fail(string message, string source) => _errors.Add(new ConfigError("", null, message, source));

    /// <summary>
    /// Returns the path relative to the working directory if that is shorter. Keeps the absolute path if the working directory is /, as it
    /// is for a systemd service.
    /// </summary>
    internal static string DisplayPath(string file, string workingDirectory)
    {
        var relative = Path.GetRelativePath(workingDirectory, Path.GetFullPath(file, workingDirectory));
        return relative.Length < file.Length && workingDirectory != "/" ? relative : file;
    }

    private static int LineAt(string content, int index) => 1 + content.AsSpan(0, index).Count('\n');
}
