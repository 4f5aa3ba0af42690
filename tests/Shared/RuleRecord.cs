namespace HaActors.Tests.Shared;

/// <summary>Compares what users observe under a frozen set of rules with its record in tests/Records.</summary>
internal static class RuleRecord
{
    private const int MaxShownLines = 20;

    /// <summary>Fails unless the lines equal the record. Under <c>./ha test records</c>, it rewrites the record instead.</summary>
    public static void Check(string name, IEnumerable<string> lines)
    {
        var path = Path.Combine(FindRoot(AppContext.BaseDirectory), "tests", "Records", $"{name}.txt");
        var observed = lines.SelectMany(line => line.Split('\n')).Select(line => line.TrimEnd()).ToList();
        Assert.NotEmpty(observed);
        if (Environment.GetEnvironmentVariable("HA_RECORD_RULES") == "1")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllLines(path, observed);
            return;
        }

        var recorded = File.ReadAllLines(path);
        var differences =
            from index in Enumerable.Range(0, Math.Max(recorded.Length, observed.Count))
            let before = recorded.ElementAtOrDefault(index)
            let now = observed.ElementAtOrDefault(index)
            where before != now
            select $"line {index + 1}:\n- {before}\n+ {now}";
        Assert.True(
            recorded.SequenceEqual(observed),
            $"The results differ from tests/Records/{name}.txt. If the change is intended, run ./ha test records.\n"
            + string.Join('\n', differences.Take(MaxShownLines)));
    }

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "HaActors.sln"))
            ? folder
            : FindRoot(Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("HaActors.sln is in no parent folder"));
}
