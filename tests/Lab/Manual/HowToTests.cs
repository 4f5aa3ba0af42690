namespace HaActors.Lab.Tests.Manual;

/// <summary>Follows the how-to pages on a real node: each command of a console block must succeed and print what the page shows.</summary>
[StartsFirst]
[Trait("Tier", "Gate")]
public sealed class HowToTests(ITestOutputHelper output)
{
    [Fact]
    public void Commands_in_the_how_to_pages_print_the_documented_output()
    {
        var examples = HowToPage.All.SelectMany(page => page.Examples).OrderBy(example => example.HasVips).ToList();
        using var site = new HowToSite();
        site.Prepare();

        Assert.NotEmpty(examples);
        // Stop at the first failure: an unfinished page can leave state that fails the later ones.
        foreach (var example in examples)
        {
            output.WriteLine(example.Page);
            site.Load(example);
            foreach (var step in example.Steps)
                site.Follow(step);
        }
    }

    [Fact]
    public void Every_how_to_page_has_executable_steps_or_lists_the_tests_that_cover_it()
    {
        var source = string.Concat(
            Directory.GetFiles(Path.Combine(HowToPage.Repository, "tests"), "*Tests.cs", SearchOption.AllDirectories)
                .Select(File.ReadAllText));

        // The tests have no container engine.
        Assert.All(HowToPage.All.Where(page => page.IsGuide && page.Name != "run-in-a-container"), page =>
        {
            Assert.True(page.Examples.Any() || page.TestedBy.Any(), "Add a console block, or the comment <!-- Tested by CLASS -->.");
            Assert.All(page.TestedBy, name => Assert.Matches($@"class {name}\b", source));
        });
    }

    [Theory]
    [InlineData("HTTP/1.1  200 OK\r\nDate: today\r\n\r\ns1\n", true)]
    [InlineData("HTTP/1.1 503 Service Unavailable\ns1", false)]
    [InlineData("HTTP/1.1 200 OK\ns11", false)]
    [InlineData("s1\nHTTP/1.1 200 OK", false)]
    public void Documented_output_must_match_whole_lines_in_order(string printed, bool matches) =>
        Assert.Equal(matches, new HowToStep("curl", ["HTTP/1.1 200 ...", "s1"]).Matches(printed));
}
