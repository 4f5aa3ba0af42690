namespace HaActors.Lab.Tests.Import;

/// <summary>
/// Each file in Cases holds a typical configuration and client requests. Clients and servers must receive the same from the imported
/// configuration as from HAProxy. A line <c># differs: WORDS</c> after a request gives our expected response and the reason for the
/// difference.
/// </summary>
[StartsFirst]
public sealed class SideBySideTests
{
    private static string Folder => Path.Combine(AppContext.BaseDirectory, "Import", "Cases");

    public static TheoryData<string> Cases => FindCases(_ => true);

    /// <summary>The cases that read the host and use only mode http. Mode tcp forwards the target unchanged.</summary>
    public static TheoryData<string> HostCases => FindCases(text =>
        text.Contains("(host)", StringComparison.OrdinalIgnoreCase)
        && text.Contains("defaults\n    mode http", StringComparison.Ordinal)
        && !text.Contains("mode tcp", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Cases))]
    public Task Imported_configuration_responds_like_haproxy(string name) => CompareAsync(name, isAbsolute: false);

    [Theory]
    [MemberData(nameof(HostCases))]
    public Task Host_in_the_target_has_the_same_effect_as_the_Host_header(string name) => CompareAsync(name, isAbsolute: true);

    private static TheoryData<string> FindCases(Func<string, bool> matches) =>
    [
        .. Directory.GetFiles(Folder, "*.cfg").Where(file => matches(File.ReadAllText(file)))
            .Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal),
    ];

    private static async Task CompareAsync(string name, bool isAbsolute)
    {
        var text = File.ReadAllText(Path.Combine(Folder, $"{name}.cfg"));
        await using var both = new SideBySide(text);
        var lines = text.Split('\n');
        var failures = new List<string>();
        for (var i = 0; i < lines.Length; i++)
        {
            if (!lines[i].StartsWith("# ask ", StringComparison.Ordinal))
                continue;
            var (theirs, ours) = both.Send(CaseRequest.Parse(lines[i]) with { IsAbsolute = isAbsolute });
            var expected = i + 1 < lines.Length && lines[i + 1].StartsWith("# differs: ", StringComparison.Ordinal)
                ? lines[i + 1][11..].Split(" (")[0]
                : null;
            if (expected is null ? theirs != ours : !ours.StartsWith(expected, StringComparison.Ordinal) || theirs == ours)
                failures.Add($"{lines[i]}\n--- HAProxy\n{theirs}\n--- ours{(expected is null ? "" : $", expected {expected}")}\n{ours}");
        }

        Assert.True(failures.Count == 0, $"{string.Join("\n\n", failures)}\n\n{both.Warnings}");
    }
}
