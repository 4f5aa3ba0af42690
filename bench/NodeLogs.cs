using HaActors.Lab.Network;

namespace HaActors.Bench;

/// <summary>Saves the logs of a benchmark's nodes, which would otherwise be deleted with the lab.</summary>
internal static class NodeLogs
{
    /// <summary>Copies the logs to <c>artifacts/bench/NAME</c>.</summary>
    public static void Save(string name)
    {
        if (!Directory.Exists(LabNetwork.StateFolder))
            return;
        var folder = Directory.CreateDirectory(Path.Combine("artifacts", "bench", name)).FullName;
        foreach (var log in Directory.GetFiles(LabNetwork.StateFolder, "*.log"))
            File.Copy(log, Path.Combine(folder, Path.GetFileName(log)), overwrite: true);
    }
}
