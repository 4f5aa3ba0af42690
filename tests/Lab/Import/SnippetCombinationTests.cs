using HaActors.Import;
using HaActors.Import.Haproxy;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// The promise of "safe to switch": clients and servers see what they saw with HAProxy, apart from printed differences and the documented
/// ones that <see cref="CaseRequest"/> leaves out.
/// </summary>
public sealed class SnippetCombinationTests
{
    private const string Defaults = "defaults\nmode http\ntimeout connect 5s\ntimeout client 30s\ntimeout server 30s\n";
    private const int FirstPort = 8000;

    [Fact]
    public async Task Snippet_works_as_in_haproxy_or_is_refused_or_is_tolerable_and_printed()
    {
        var setups = Snippets.All.Select(snippet => new Setup([], [snippet]))
            .Concat(Snippets.All.Except(Snippets.ForBackends).Select(snippet => new Setup([snippet], [])));

        await CompareAsync([.. setups.Where(setup => !IsReported(setup))]);
    }

    /// <summary>A reported snippet would excuse the differences of the others, so only the rest is combined.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Safe_combination_works_as_in_haproxy(int seed)
    {
        var random = new Random(seed);
        var safe = Snippets.All.Where(snippet => !IsReported(new([], [snippet]))).ToArray();
        var setups = Enumerable.Range(0, 60).Select(_ => new Setup(Draw(safe.Except(Snippets.ForBackends)), Draw(safe)));

        await CompareAsync([.. setups.Where(setup => !IsReported(setup))]);

        // A setting other than a rule appears once in a section.
        string[] Draw(IEnumerable<string> from) =>
            [.. random.GetItems(from.ToArray(), 5).DistinctBy(text => text.Split(' ')[0] is "cookie" or "option" ? text[..6] : text)];
    }

    private static bool IsReported(Setup setup)
    {
        using var printed = new StringWriter();
        var warnings = new ImportWarnings();
        HaproxyImport.Read([("haproxy.cfg", Defaults + setup.Format(0))], new HoconBlock(), warnings);
        warnings.WriteDifferences(printed);
        return warnings.Blockers.Any() || Snippets.Tolerable.Any($"{printed}".Contains);
    }

    private static async Task CompareAsync(List<Setup> setups)
    {
        Assert.True(setups.Count >= 50, $"only {setups.Count} set-ups are called safe");
        await using var both = new SideBySide(Defaults + string.Concat(setups.Select((setup, i) => setup.Format(i))));
        var failures = setups.SelectMany((setup, i) =>
        (
            from request in Snippets.Requests
            let seen = both.Send(CaseRequest.Parse($"# ask {request.Replace(" /", $" http://www.example.com:{FirstPort + i}/")}"))
            where seen.Theirs != seen.Ours
            select $"{setup.Format(i)}{request}\n--- HAProxy\n{seen.Theirs}\n--- ours\n{seen.Ours}"
        ).Take(1)).ToList();

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }

    private sealed record Setup(string[] Frontend, string[] Backend)
    {
        public string Format(int index) => $"""
            frontend f{index}
            bind *:{FirstPort + index}
            {string.Join('\n', Frontend)}
            default_backend b{index}
            backend b{index}
            {string.Join('\n', Backend)}
            server a 192.0.2.21:8080 cookie a

            """;
    }
}
