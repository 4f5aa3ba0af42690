using System.Text;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging;

namespace HaActors.Config.Tests.Syntax;

/// <summary>
/// Files with typos, or saved by Windows tools or word processors, are either read correctly or rejected with the likely cause.
/// </summary>
public sealed class TypoHintsTests
{
    private const string Good = """
        ha {
          node { name = h1, interface = eth0, address = 10.77.0.11 }
          log { level = warning }
        }
        """;

    public static TheoryData<string, byte[]> Saved => new()
    {
        { "UTF-8 with a mark", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Good)] },
        { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Good)] },
        { "big-endian", [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Good)] },
        { "Windows line ends", Encoding.UTF8.GetBytes(Good.ReplaceLineEndings("\r\n")) },
        { "tabs", Encoding.UTF8.GetBytes(Good.Replace("  ", "\t")) },
        { "a comment of Latin-1", Encoding.Latin1.GetBytes("# f\u00fcr uns\n" + Good) },
    };

    [Theory]
    [MemberData(nameof(Saved))]
    public void File_is_read_in_any_common_encoding(string how, byte[] bytes)
    {
        var settings = Read(bytes).Settings;

        Assert.True(settings?.LogLevel == LogLevel.Warning, how);
    }

    [Theory]
    [InlineData("log { level = \u201cinfo\u201d }", "typographic quotes")]
    [InlineData("admin.http.bind = \u201c*:9000\u201d", "typographic quotes")]
    [InlineData("admin.http.bind = '*:9000'", "single quotes are not valid")]
    [InlineData("log { level = info, sessions { to = stdout facility = local1 } }", "a comma is missing before facility")]
    [InlineData("log { level = info; sessions { to = stdout } }", "a semicolon is not a separator")]
    [InlineData("cluster.seeds = [\"10.77.0.11:4053\" \"10.77.0.12:4053\"]", "a comma is missing between the values")]
    public void Typo_is_reported_with_its_likely_cause(string line, string cause)
    {
        var error = Assert.Single(Read(Encoding.UTF8.GetBytes($"{Good}\nha {{\n{line}\n}}\n")).Errors);

        Assert.Contains(cause, error.Rule);
        Assert.EndsWith(":6", error.Source);
    }

    [Theory]
    [InlineData("a = 1 b = 2", false)]
    [InlineData("a = '*:9000'", false)]
    [InlineData("a = [x, y:1]", false)]
    [InlineData("a = \"*:9000\" # b = c!", true)]
    [InlineData("a : ${?B}, c += [{ d = 1, e : [2] }], f { g = 1e+3 }", true)]
    public void Reserved_characters_that_the_Hocon_package_would_accept_need_quotes(string text, bool isValid) =>
        Assert.Equal(isValid, ConfigTree.Parse(ConfigLoader.FromText("", text), []) is not null);

    [Fact]
    public void Value_that_is_not_utf8_is_rejected()
    {
        var error = Assert.Single(Read(Encoding.Latin1.GetBytes(Good + "\nha.admin.http.auth = [\"j\u00f6rg:secret\"]\n")).Errors);

        Assert.Equal("contains invalid UTF-8: save the file as UTF-8", error.Rule);
    }

    private static ConfigResult Read(byte[] bytes)
    {
        using var files = new TempFiles();
        var file = files.Write("node.conf", "");
        File.WriteAllBytes(file, bytes);
        return new HaConfigReader(Interfaces.None, "h1").ReadFile(file, revision: 1);
    }
}
