namespace HaActors.Bench.Proxy;

/// <summary>The files and the list of the scenarios for everyday work.</summary>
internal static class EverydayContent
{
    public const string ManyFiles = "/many/", Script = "/app.js";
    public const int FileCount = 20_000, ListLength = 300;

    private const int FileLength = 12_000, ScriptLength = 200_000;

    public static string List => string.Concat(Enumerable.Range(0, ListLength).Select(number => $"spider{number}[-/ ]v?[0-9]+\n"));

    /// <summary>Writes the files that a scenario requests. Together, the many files are larger than a node's file cache.</summary>
    public static void Prepare(Scenario scenario, string root)
    {
        if (scenario.Path == ManyFiles)
        {
            Directory.CreateDirectory(root + ManyFiles);
            for (var number = 0; number < FileCount; number++)
                File.WriteAllBytes($"{root}{ManyFiles}{number}", new byte[FileLength]);
        }
        else if (scenario.Path == Script)
        {
            // Real source code, because generated text compresses unlike any real file.
            var sources = Directory.GetFiles("src/Proxy", "*.cs", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
            File.WriteAllBytes(root + Script, [.. sources.SelectMany(File.ReadAllBytes).Take(ScriptLength)]);
        }
    }
}
