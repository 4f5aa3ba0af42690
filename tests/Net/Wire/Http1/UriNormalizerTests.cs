using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Tests.Wire.Http1;

public sealed class UriNormalizerTests
{
    [Theory]
    [InlineData("/", "/", false)]
    [InlineData("*", "*", false)]
    [InlineData("//a///b//", "/a/b/", false)]
    [InlineData("/%61%2fb%5Cc\\d", "/a/b/c/d", false)]
    [InlineData("/caf%c3%a9%20%3f%23%00", "/caf%C3%A9%20%3F%23%00", false)]
    [InlineData("/%2561", "/%2561", false)]
    [InlineData("/%%36%31/%6%31/%zz/%4", "/%%361/%6%31/%zz/%4", false)]
    [InlineData("/.well-known/.../..a/a..", "/.well-known/.../..a/a..", false)]
    [InlineData("/a/b/c/./../../g", "/a/g", true)]
    [InlineData("/..;%/%61dmin", "/admin", true)]
    [InlineData("/a/b/..", "/a/", true)]
    [InlineData("/a/.", "/a/", true)]
    [InlineData("/../../a", "/a", true)]
    [InlineData("/a//../b", "/b", true)]
    [InlineData("/a/%2e%2E%2fb", "/b", true)]
    [InlineData("/a/..;x=1/b;y", "/b;y", true)]
    public void Path_is_percent_decoded_with_slashes_merged_and_dot_segments_resolved(string path, string expected, bool hasDotSegments) =>
        Assert.Equal((expected, hasDotSegments), Normalize(path));

    [Theory]
    [InlineData("WWW.Example.com.:0443", "www.example.com:443", "www.example.com")]
    [InlineData("%61.example:", "a.example", "a.example")]
    [InlineData("[2001:DB8::1]:80", "[2001:db8::1]:80", "[2001:db8::1]")]
    [InlineData("[::1]", "[::1]", "[::1]")]
    [InlineData("", "", "")]
    public void Host_is_lower_case_without_a_trailing_dot(string host, string withPort, string name)
    {
        var buffer = new byte[host.Length];
        var length = UriNormalizer.NormalizeHost(Encoding.ASCII.GetBytes(host), buffer, out var nameLength);
        Assert.Equal((withPort, name), (Encoding.ASCII.GetString(buffer, 0, length), Encoding.ASCII.GetString(buffer, 0, nameLength)));
    }

    /// <summary>
    /// The server may receive the result and normalize it again. It must not arrive at a path that the rules did not see.
    /// </summary>
    [Fact]
    public void Normalizing_twice_changes_nothing()
    {
        string[] parts = ["/", "/", ".", "..", "%", "%2e", "%2f", "%25", "%32", "%65", "2", "e", "a", ";", "\\"];
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var path = "/" + string.Concat(random.GetItems(parts, random.Next(10)));
            var (once, _) = Normalize(path);
            Assert.Equal((once, false), Normalize(once));
            Assert.True(once == path || UriNormalizer.MayNeedNormalizing(Encoding.ASCII.GetBytes(path), default), path);
        }
    }

    private static (string Path, bool HasDotSegments) Normalize(string path)
    {
        var buffer = new byte[path.Length];
        var length = UriNormalizer.NormalizePath(Encoding.ASCII.GetBytes(path), buffer, out var hasDotSegments);
        return (Encoding.ASCII.GetString(buffer, 0, length), hasDotSegments);
    }
}
