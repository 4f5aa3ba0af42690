using System.Net;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Admin.Web;
using HaActors.Host.Admin.Web.Live;

namespace HaActors.Host.Tests.Admin.Web.Live;

public sealed partial class PageFileTests
{
    /// <summary>Smaller than a photograph, so that the page opens immediately on any connection.</summary>
    private const int MaxBytes = 100_000;

    [Fact]
    public void Page_files_stay_within_the_size_limit() => Assert.InRange(PageFiles.Size, 1000, MaxBytes);

    [Fact]
    public async Task Every_file_referenced_by_the_status_page_is_served_by_the_node()
    {
        await using var pages = new StatusPages(new StatusPageSettings(new IPEndPoint(IPAddress.Loopback, 0), [], null), "h1");
        using var client = new HttpClient { BaseAddress = pages.Address, DefaultRequestHeaders = { { "Accept", "text/html" } } };
        using var first = await client.GetAsync("/");
        Assert.Contains("frame-ancestors 'none'", first.Headers.GetValues("Content-Security-Policy").Single());

        var (seen, left) = (new HashSet<string>(),
            new Queue<string>(ReferencedFile().Matches(await first.Content.ReadAsStringAsync()).Select(match => match.Groups[1].Value)));
        while (left.TryDequeue(out var path))
        {
            if (!seen.Add(path))
                continue;
            var text = await client.GetStringAsync(path);
            Assert.DoesNotMatch(@"https?://(?!www\.w3\.org/2000/svg)", text);
            foreach (Match module in ImportedModule().Matches(text))
                left.Enqueue($"page/{module.Groups[1].Value}");
        }

        Assert.Contains("page/page.css", seen);
        Assert.Contains("page/views.js", seen);
    }

    [GeneratedRegex("(?:src|href)=\"(page/[^\"]+)\"")]
    private static partial Regex ReferencedFile();

    [GeneratedRegex(@"from '\./([^']+)'")]
    private static partial Regex ImportedModule();
}
