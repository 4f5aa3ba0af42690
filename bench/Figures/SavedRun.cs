using System.Text.Json;

namespace HaActors.Bench.Figures;

/// <summary>The finished sections of a run. They are kept in a file, so that a failed section can be repeated alone.</summary>
internal sealed record SavedRun(Setup Setup, Dictionary<string, SectionResult> Results)
{
    private const string FileName = "artifacts/bench/figures.json";

    /// <summary>Returns the last run, or an empty one if none is saved.</summary>
    public static SavedRun Load(Setup setup)
    {
        var run = File.Exists(FileName) ? JsonSerializer.Deserialize<SavedRun>(File.ReadAllText(FileName))! : new SavedRun(setup, []);
        return run.Setup == setup
            ? run
            : throw new BenchException($"{FileName} is from another machine or other versions: run ./ha bench figures without sections");
    }

    public void Save()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FileName)!);
        File.WriteAllText(FileName, JsonSerializer.Serialize(this));
    }
}
