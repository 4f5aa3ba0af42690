using System.Text;
using HaActors.Config.Lists;

namespace HaActors.Config.Tests.Lists;

public sealed class ListSelectorTests
{
    [Theory]
    [InlineData(".", """["a", ["b"], null, 7]""", "a|b|7|")]
    [InlineData("a b", """{"a": ["1"], "b": []}""", "1|")]
    [InlineData("r.list[k=x.y][on=true].v", """{"r": {"list": [{"k": "x.y", "on": true, "v": "1"}, {"k": "x.y", "v": "2"}]}}""", "1|")]
    [InlineData("[tags=x].v", """[{"tags": ["w", "x"], "v": "1"}, {"tags": [], "v": "2"}]""", "1|")]
    [InlineData("v", "{\"v\": \"1\"}\n{\"v\": \"2\"}\n{\"type\": \"metadata\"}\n", "1|2|")]
    [InlineData("map", """{"map": {"/old": "/new page", "/n": 1}}""", "/old /new page|/n 1|")]
    public void Selectors_find_their_entries(string selectors, string json, string lines)
    {
        Assert.All(selectors.Split(' '), selector => Assert.True(ListSelector.IsValid(selector)));
        Assert.Equal(lines, Encoding.UTF8.GetString(Select(selectors, json)).Replace('\n', '|'));
    }

    [Theory]
    [InlineData("a b", """{"a": ["1"]}""", "the selector b finds nothing")]
    [InlineData("a[k=x].v", """{"a": [{"k": "y", "v": "1"}]}""", "finds nothing")]
    [InlineData("a", """{"a": ["1", "2""", "truncated")]
    [InlineData("a", "{\"a\": \"1\"}\n{\"a\":", "truncated")]
    [InlineData("a", """{"a": "\ud800"}""", "not valid JSON")]
    [InlineData("a", """{"a": "1\n0.0.0.0/0"}""", "not one line")]
    [InlineData("a", """{"a": {"k": {}}}""", "not one line")]
    public void Unexpected_json_is_refused(string selectors, string json, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => Select(selectors, json)).Message);

    private static byte[] Select(string selectors, string json) => ListSelector.Select(selectors.Split(' '), Encoding.UTF8.GetBytes(json));
}
