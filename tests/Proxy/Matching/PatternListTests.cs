using System.Text;
using HaActors.Proxy.Matching;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Matching;

public sealed class PatternListTests
{
    [Theory]
    [InlineData("spider#[-/ ]v?[0-9]+", "a Spider7/2")]
    [InlineData("select#.{0,40}from", "select7 select7 a from")]
    [InlineData(@"(?i)\b[cC]rawler#\b", "(crawler7)")]
    [InlineData(@"(?:^|\s)(wget#|curl#)/\d{1,3}", "curl7/8")]
    [InlineData(@"^/(shop|blog)/.*old#/[0-9]+$", "/blog/a/old7/1")]
    [InlineData(@"^/статья#/\w+$", "/Статья7/да")]
    public void Usual_expressions_are_compact_and_indexed_and_allocate_nothing(string form, string text)
    {
        var list = new PatternList([.. Enumerable.Range(0, 10).Select(number => form.Replace("#", $"{number}"))], ignoreCase: true);
        var bytes = Encoding.UTF8.GetBytes(text);

        Assert.True(SharedPattern.Get(form).IsCompact);
        Assert.Equal(0, list.AlwaysTested);
        Assert.True(list.Matches(bytes));
        Allocations.AssertNone(() => list.Matches(bytes));
    }

    [Fact]
    public void Expression_with_too_many_states_exists_once_and_still_matches()
    {
        var pattern = SharedPattern.Get("a.{30}b");

        Assert.False(pattern.IsCompact);
        Assert.Same(pattern, SharedPattern.Get($"a.{{{30}}}b"));
        Assert.True(pattern.IsMatch(Encoding.ASCII.GetBytes($"{new string('a', 31)}b")));
        Assert.False(pattern.IsMatch("ab"u8));
    }

    [Fact]
    public void Literal_that_many_expressions_share_is_not_chosen()
    {
        var literals = new RequiredLiterals(PatternParser.TryParseTest("Mozilla/5.*bot7", PatternOptions.None)!);

        Assert.Equal(["bot7"], literals.Choose(new() { ["mozilla/5"] = 300, ["bot7"] = 1 })!);
    }
}
