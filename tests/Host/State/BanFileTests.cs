using HaActors.Actors.Model;
using HaActors.Host.State;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.State;

public sealed class BanFileTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Reading_returns_the_most_recently_written_bans()
    {
        var file = new BanFile(Path.Combine(_files.Folder, "bans"));
        Ban[] bans =
        [
            new("192.0.2.1", 1000, 2000, false, "h1", "www: crowd, src conn-rate 1/1s"),
            new("2001:db8::/64", 1000, 2000, true, "h2", "") { KeptUnixMs = 3000 },
        ];

        _ = file.SaveAsync([]);
        Assert.Null(await file.SaveAsync(bans));

        Assert.Equal(bans, file.Read());
    }

    [Fact]
    public async Task Failed_write_is_reported_as_a_problem_until_a_retry_succeeds()
    {
        var (folder, problems) = (Path.Combine(_files.Folder, "later"), new NodeProblems(TimeProvider.System));
        var file = new BanFile(Path.Combine(folder, "bans"), problems);

        Assert.Contains(folder, await file.SaveAsync([new("192.0.2.1", 1000, 2000, false, "h1", "")]));
        Assert.Equal("state", Assert.Single(problems.Current).Kind);
        Directory.CreateDirectory(folder);
        await file.FlushAsync().WaitAsync(TimeSpan.FromSeconds(20));

        Assert.Single(file.Read());
        Assert.Empty(problems.Current);
    }

    [Theory]
    [InlineData("haactors-bans 2\n192.0.2.1\t1\t2\tbanned\th1\t\n")]
    [InlineData("haactors-bans 1\n192.0.2.1\t1\n192.0.2.1/24\t1\t2\tbanned\th1\t\n\n")]
    [InlineData("")]
    public void Invalid_content_is_skipped(string text) => Assert.Empty(new BanFile(_files.Write("bans", text)).Read());

    [Fact]
    public void Node_without_a_ban_file_starts_with_no_bans() => Assert.Empty(new BanFile(Path.Combine(_files.Folder, "none")).Read());
}
