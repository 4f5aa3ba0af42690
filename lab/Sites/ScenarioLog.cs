using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>Saves the logs of a scenario's nodes, which are removed with the lab.</summary>
internal static class ScenarioLog
{
    /// <summary>Writes artifacts/lab/SCENARIO.log, and returns its path from the current folder.</summary>
    public static string Save(string artifacts, string scenario, IEnumerable<LabNode> nodes) =>
        Save(artifacts, scenario, nodes.Select(node => (node.Name, node.Log)));

    public static string Save(string artifacts, string scenario, IEnumerable<(string Name, string Log)> nodes)
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(artifacts, "lab")).FullName, $"{scenario}.log");
        var started = nodes.Where(node => File.Exists(node.Log));
        File.WriteAllLines(file, started.SelectMany(node => File.ReadLines(node.Log), (node, line) => $"{node.Name}: {line}"));
        return Path.GetRelativePath(Environment.CurrentDirectory, file);
    }
}
