using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Mailboxes;

public sealed class RemovedLinesTests
{
    // "9 s2" stands for the lines of nine users on s2. The default server is s1.
    [Theory]
    [InlineData("1 s2", "", "moves 1 user to")]
    [InlineData("3 s1", "", "moves 0 users to")]
    [InlineData("11 s2", "1 s2", "moves 10 users to")]
    [InlineData("1 s2|@example.org s2", "1 s2", "moves 0 users and 1 domain to")]
    [InlineData("10 s2", "1 s2", null)]
    [InlineData("30 s2", "30 s1", null)]
    [InlineData("30 s2", "30 hold", null)]
    [InlineData("30 s1|@example.org s1", "1 s1", null)]
    [InlineData("30 s2", "@example.com s2", null)]
    [InlineData("", "", null)]
    public void Removal_needs_consent_if_it_empties_the_map_or_moves_a_domain_or_ten_users(string before, string after, string? count)
    {
        var text = RemovedLines.Describe(Read(before), Read(after));

        Assert.Equal(count is null, text is null);
        Assert.Contains(count ?? "", text ?? "");
    }

    [Theory]
    [InlineData("on", "30 s2", "30 s2", null)]
    [InlineData("off", "10 s2", "1 s2", null)]
    [InlineData("off", "11 s2", "1 s2", "moves 10 users to")]
    public void Line_counts_once_if_the_domain_is_ignored(string hashDomainBefore, string before, string after, string? count)
    {
        var text = RemovedLines.Describe(Read(before, hashDomainBefore), Read(after, "off"));

        Assert.Equal(count is null, text is null);
        Assert.Contains(count ?? "", text ?? "");
    }

    private static MailboxSettings Read(string map, string hashDomain = "on")
    {
        using var files = new TempFiles();
        var lines = map.Split('|').SelectMany(line => line.Split(' ') is [var first, var host] && int.TryParse(first, out var count)
            ? Enumerable.Range(1, count).Select(number => $"user{number}@example.com {host}")
            : [line]);
        return TestConfig.ReadValid($$"""
            ha.mailboxes { storage = local, default-server = s1, map = "{{files.Write("users", string.Join('\n', lines))}}" }
            ha.mailboxes.hash-domain = {{hashDomain}}
            ha.services.lmtp { protocol = lmtp, balance = user, allow = [10.77.0.5], to = [s1, s2] }
            """).Services.Mailboxes!;
    }
}
