using System.Globalization;
using HaActors.Net.Names;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.State;

/// <summary>
/// Stores which resolved address is assigned to which server of a server template, so that cookies and maintenance states still refer to
/// the same machines after all nodes have restarted. After the line with the format version, each line has a host, three numbers and the
/// addresses, separated by tabs.
/// </summary>
internal sealed partial class TemplateFile(string path, TemplateRegistry templates, ILogger? logger = null)
{
    private const string Header = "haactors-templates 1";

    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly Lock _writing = new();

    /// <summary>Loads the file in the state folder, if there is one, and keeps it up to date.</summary>
    public static void Attach(TemplateRegistry templates, ILogger logger)
    {
        if (StateFolder.PathOf("templates") is not { } stored)
            return;
        var file = new TemplateFile(stored, templates, logger);
        file.Load();
        templates.Changed += _ => Task.Run(file.Save);
    }

    public void Load() => TryAccessFile(() =>
    {
        if (!File.Exists(path))
            return;
        if (File.ReadAllLines(path) is not [Header, .. var lines])
            throw new IOException($"its first line is not \"{Header}\"");
        foreach (var assignment in lines.Select(Parse).OfType<TemplateAssignment>().Where(each => each.IsValid()))
            templates.Merge(assignment);
    });

    public void Save() => TryAccessFile(() =>
    {
        lock (_writing)
        {
            using (var stream = File.Create($"{path}.new"))
            using (var writer = new StreamWriter(stream))
            {
                foreach (var line in templates.GetUsedAssignments().Select(Format).Prepend(Header))
                    writer.WriteLine(line);
                writer.Flush();
                stream.Flush(flushToDisk: true);
            }

            File.Move($"{path}.new", path, overwrite: true);
        }
    });

    private static string Format(TemplateAssignment each) => string.Create(
        CultureInfo.InvariantCulture,
        $"{each.Host}\t{each.CreatedUnixMs}\t{each.Version}\t{each.ChangedUnixMs}\t{string.Join('\t', each.Addresses)}");

    private static TemplateAssignment? Parse(string line) =>
        line.Split('\t') is [var host, var created, var version, var changed, .. var addresses]
        && long.TryParse(created, CultureInfo.InvariantCulture, out var createdAt)
        && long.TryParse(version, CultureInfo.InvariantCulture, out var number)
        && long.TryParse(changed, CultureInfo.InvariantCulture, out var changedAt)
            ? new TemplateAssignment(host, [.. addresses], createdAt, number, changedAt)
            : null;

    private void TryAccessFile(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogFailure(_logger, path, e.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Cannot use {Path}: {Reason}. Template servers may swap addresses if all nodes restart.")]
    private static partial void LogFailure(ILogger logger, string path, string reason);
}
