using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli;

/// <summary>
/// Lends a command the environment variables that its configuration uses and that only the running node has, such as those of systemd's
/// <c>EnvironmentFile=</c>. They come from /proc, so the kernel decides who may read them, and a node of any release supplies them.
/// </summary>
internal sealed class ServiceEnvironment : IDisposable
{
    private static readonly string[] SocketKey = ["ha", "admin", "pbm", "socket"];

    private ServiceEnvironment(Dictionary<string, string> variables)
    {
        Names = variables.Keys;
        foreach (var (name, value) in variables)
            Environment.SetEnvironmentVariable(name, value);
    }

    public IReadOnlyCollection<string> Names { get; }

    /// <summary>Sets the variables until the result is disposed, and names them in a note. The command's own values win.</summary>
    public static ServiceEnvironment Borrow(string file, TextWriter notes) =>
        CanReadTwice(file) ? Borrow(ConfigLoader.Load(file), notes) : new([]);

    /// <inheritdoc cref="Borrow(string, TextWriter)"/>
    public static ServiceEnvironment Borrow(ConfigText text, TextWriter notes)
    {
        var missing = EnvironmentVariables.Find(text).Union([ClusterReader.InsecureVariable])
            .Where(name => Environment.GetEnvironmentVariable(name) is null).ToList();
        if (missing.Count == 0 || RunningRelease.FindProcess(FindSocket(text, missing)) is not { } node)
            return new([]);

        var borrowed = new ServiceEnvironment(ReadVariables(node).IntersectBy(missing, variable => variable.Name).ToDictionary());
        if (borrowed.Names.Count > 0)
            notes.WriteLine($"note: read {string.Join(", ", borrowed.Names)} from the service's environment, as the running node has it");
        return borrowed;
    }

    public void Dispose()
    {
        foreach (var name in Names)
            Environment.SetEnvironmentVariable(name, null);
    }

    // A pipe has no length.
    private static bool CanReadTwice(string file)
    {
        try
        {
            return (File.ResolveLinkTarget(Path.GetFullPath(file), returnFinalTarget: true) ?? new FileInfo(file))
                is FileInfo { Exists: true, Length: > 0 };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>A path that depends on a missing variable, such as RUNTIME_DIRECTORY, is taken to be the default.</summary>
    private static string FindSocket(ConfigText text, List<string> missing)
    {
        // Unlike other text, white space can be joined with a list. An optional variable stays unset, or it would override a value.
        const string Placeholder = "\t";
        var required = missing.Where(name => text.Files.Any(file => file.Text.Contains($"${{{name}}}", StringComparison.Ordinal)));
        using var placeholders = new ServiceEnvironment(required.ToDictionary(name => name, _ => Placeholder));
        return ConfigTree.Parse(text, [])?.Find(SocketKey) is ConfigScalar { Text: var path }
            && !path.Contains(Placeholder, StringComparison.Ordinal)
                ? path
                : SocketFiles.OfSystem;
    }

    private static IEnumerable<(string Name, string Value)> ReadVariables(uint process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/environ").Split('\0').Select(entry => entry.Split('=', 2))
                .Where(parts => parts.Length == 2).Select(parts => (parts[0], parts[1]));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
