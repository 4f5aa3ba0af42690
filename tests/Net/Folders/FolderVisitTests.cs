using System.Diagnostics;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Folders;

/// <summary>The root is the link home/current. Each file contains its real path.</summary>
public sealed class FolderVisitTests : IDisposable
{
    private static readonly string[] Releases = ["home/v1", "home/v2"];
    private static readonly string[] Names = ["index.html", "f", "f.gz", "a/f", "a/index.html", "a/b/f", "a/b/f.gz"];
    private static readonly string[] Paths = ["", "f", "a", "a/f", "a/b", "a/b/f", "x", "a/x/f", "l", "l/f", "a/l", "a/l/f", "f/x"];

    private readonly TempFiles _files = new();
    private readonly ManualClock _clock = new();
    private readonly RecentRoot _recent;
    private readonly StaticFolder _site;

    public FolderVisitTests()
    {
        _recent = new RecentRoot(_clock);
        _site = new StaticFolder($"{_files.Folder}/home/current", "index.html", "", LinkTargets: $"{_files.Folder}/shared");
        foreach (var path in Releases.SelectMany(release => Names.Select(name => $"{release}/{name}")).Concat(["shared/f", "other/f"]))
            _files.Write(path, path);
        Run("chmod -R a+rX .; ln -s v1 home/current");
    }

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Next_visit_sees_a_switched_link()
    {
        Assert.Contains("home/v1/f", Visit("f")[0]);

        Run("ln -sfn v2 home/current");

        Assert.Contains("home/v2/f", Visit("f")[0]);
    }

    [Fact]
    public void Closed_parent_of_the_root_counts_after_the_lifetime()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for files of other accounts");
        Visit("f");
        Run("chown 4321 home; chmod 700 home");
        Assert.StartsWith("File", Visit("f")[0]);

        _clock.AdvanceSeconds(RecentRoot.Lifetime.TotalSeconds);

        Assert.StartsWith("Forbidden", Visit("f")[0]);
    }

    [Theory]
    [InlineData("a", "a/b/f")]
    [InlineData("a", "a/missing")]
    [InlineData("a/b/f", "a/b/f")]
    public void Shared_walk_needs_the_rights_of_an_owner_above_the_root(string closed, string path)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for files of other accounts");
        Run($"chown 4321 home; chgrp www-data home/v1/{closed}; chmod 750 home/v1/{closed}");

        // The second visit resumes at the root that the first has found.
        Assert.All([.. Visit(path), .. Visit(path)], (string result) => Assert.Matches("^Forbidden .*user 4321", result));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Shared_walk_finds_the_same_as_separate_walks_while_the_tree_changes(int seed)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for files of other accounts");
        var random = new Random(seed);
        HashSet<string> matches = [];
        for (var step = 0; step < 80; step++)
        {
            var release = Pick(Releases);
            var entry = $"{release}/{Pick(["", "a", "a/b", .. Names])}";
            var target = Pick("f", "a", "..", "../v2/a", "../../other", "$PWD/shared", "../../shared/f", "l", "gone");
            Run(Pick(
                $"chmod {Pick("755", "755", "750", "700", "711")} {entry}",
                $"chown {Pick("0:0", "4321:4321", "www-data:", "0:www-data")} {entry}",
                $"l={release}/{Pick("l", "a/l")}; ln -sfn {target} $l; chown -h {Pick("0", "4321")} $l",
                $"ln -sfn ../{release} home/current"));
            var batches = random.GetItems(Paths, 24).Chunk(3).ToList();

            var results = batches.SelectMany(Visit).ToList();

            Assert.Equal(batches.SelectMany(paths => paths).Select(path => Describe(LookupOf(path).Open())), results);
            matches.UnionWith(results.Select(result => result.Split(' ')[0]));
        }

        Assert.Equal(["File", "Forbidden", "Index", "None"], matches.Order());

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    private static string Describe(FoundFile found)
    {
        using var reader = found.File is null ? null : new StreamReader(new FileStream(found.File, FileAccess.Read));
        return $"{found.Match} {found.Siblings} {found.Reason} {reader?.ReadToEnd()}";
    }

    private FileLookup LookupOf(string path) => new(_site, path, IsFolder: false);

    private string[] Visit(params string[] paths)
    {
        FoundFile[] found;
        using (var visit = new FolderVisit(_site, recent: _recent))
            found = Array.ConvertAll(paths, path => visit.Open(LookupOf(path)));
        return Array.ConvertAll(found, Describe);
    }

    private void Run(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = _files.Folder })!;
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }
}
