using System.Text;
using System.Text.RegularExpressions;
using HaActors.Proxy.Matching;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Matching;

/// <summary>The groups that <see cref="CapturePattern"/> finds are those that .NET's own expressions find.</summary>
public sealed class CapturePatternTests
{
    [Theory]
    [InlineData("a(b|bc)(c?)(.*)", "xabcd")]
    [InlineData("(a*?)(a*)b", "aaab")]
    [InlineData("(a+?)(a{1,2})", "aaaa")]
    [InlineData("(?:(a)|b){2,3}", "abba")]
    [InlineData("^/([^/?]+)/(?:v(\\d+)/)?(.*)$", "/shop/v12/cart/1")]
    [InlineData("^/([^/?]+)/(?:v(\\d+)/)?(.*)$", "/shop/cart")]
    [InlineData("([\\w.-]+)\\.(png|jpe?g)$", "/img/a-b.c.jpeg")]
    [InlineData("[]a-]+|\\x41(\\.)", "xA.")]
    [InlineData("a{2}(b{0,1})c{1,}", "aabccc")]
    [InlineData("(x)?", "y")]
    [InlineData("b$", "ab/")]
    public void Capture_groups_match_dotnet_Regex(string pattern, string text) => AssertSame(pattern, text);

    [Fact]
    [Trait("Tier", "Full")]
    public void Capture_groups_of_random_patterns_match_dotnet_Regex()
    {
        var random = new Random(20261217);
        for (var i = 0; i < 3000; i++)
            AssertSame(Expression(random, 3), string.Concat(Enumerable.Range(0, random.Next(8)).Select(_ => "abc"[random.Next(3)])));
    }

    [Fact]
    public void Matching_takes_linear_time_on_patterns_with_catastrophic_backtracking()
    {
        var text = Encoding.ASCII.GetBytes(new string('a', 5000));

        Assert.False(new CapturePattern("^((a+)+)+b$").Match(text));
    }

    [Fact]
    public void Matching_allocates_nothing()
    {
        var pattern = new CapturePattern("/api/(.*)");
        var text = "/x/api/1"u8.ToArray();
        Allocations.AssertNone(() => pattern.Match(text));
    }

    [Theory]
    [InlineData("(?=a)")]
    [InlineData("(?i)a")]
    [InlineData("(?<name>a)")]
    [InlineData("a\\b")]
    [InlineData("((a{100}){100}){100}")]
    public void Unsupported_syntax_is_rejected(string pattern) =>
        Assert.Throws<NotSupportedException>(() => new CapturePattern(pattern));

    private static void AssertSame(string pattern, string text)
    {
        var expected = Regex.Match(text, pattern, RegexOptions.CultureInvariant);
        var bytes = Encoding.Latin1.GetBytes(text);
        var found = new CapturePattern(pattern);

        Assert.True(expected.Success == found.Match(bytes), $"{pattern} in {text}");
        for (var group = 0; expected.Success && group < 10; group++)
        {
            Assert.True(
                expected.Groups[group].Value == Encoding.Latin1.GetString(found.GetGroup(bytes, group)),
                $"{pattern} in {text}: group {group}");
        }
    }

    /// <summary>
    /// Never repeats an expression that can match the empty string: .NET runs one more empty iteration, which changes its groups.
    /// </summary>
    private static string Expression(Random random, int depth) => random.Next(depth > 0 ? 8 : 3) switch
    {
        0 => "a",
        1 => "[ab]",
        2 => "c",
        3 => $"({Expression(random, depth - 1)})",
        4 => $"({Expression(random, depth - 1)}|{Expression(random, depth - 1)})",
        5 => "abc"[random.Next(3)] + new[] { "*", "+", "?", "*?", "+?", "??", "{1,2}" }[random.Next(7)],
        _ => Expression(random, depth - 1) + Expression(random, depth - 1),
    };
}
