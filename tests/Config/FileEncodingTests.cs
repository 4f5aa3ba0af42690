using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

/// <summary>An entry that is not UTF-8 is an error, but keeps its meaning on a node that has run with it.</summary>
public sealed class FileEncodingTests : IDisposable
{
    private const string Hash = "$apr1$Er33gaa4$SiCGKBz0XE9aIOantDVvi1";
    private const string Rule = "ha.frontends.www { bind = \"*:80\", mode = http, backend = app, rules = ";
    private const string List = Rule + "\"deny if { hdr(x) -f FILE }\" }";
    private const string Networks = Rule + "\"deny if { src -f FILE }\" }";
    private const string Map = Rule + "\"set-header X %[path,map(FILE)]\" }";
    private const string Site = "ha.sites.a { https = off, to = \"a:80\", ";
    private const string Page = Site + "maxconn = 4, waiting-room = on, waiting-room-page = \"FILE\" }";
    private const string Users = "ha.userlists.staff.file = \"FILE\"";

    private readonly TempFiles _files = new();

    private string Named => Path.Combine(_files.Folder, "named");

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(List, "# für uns\nMeier\n")]
    [InlineData(Networks, "10.0.0.0/8 ; Müller\n")]
    [InlineData("ha.clients.banned = [\"FILE\"]", "; Müller\n2001:db8::/32 # Müller\n")]
    [InlineData(Users, $"ann:{Hash}:Müller\n")]
    [InlineData(Page, "<!-- Müller -->\n<p>Soon")]
    [InlineData(Rule + "\"return 200 text/plain file FILE\" }", "Müller")]
    [InlineData(Site + "backend.error-files.503 = \"FILE\" }", "<p>Müller")]
    public void Invalid_bytes_in_a_comment_or_a_body_do_no_harm(string settings, string content) =>
        Assert.Empty(TestConfig.File(Write(settings, Encoding.Latin1.GetBytes(content))).Errors);

    [Theory]
    [InlineData(List, "Meier\nMüller\n")]
    [InlineData(Map, "/a b\n/c d # Müller\n")]
    [InlineData(Users, $"# users\nmüller:{Hash}\n")]
    [InlineData(Page, "<p>\nBientôt")]
    public void Invalid_bytes_in_an_entry_name_their_line_and_only_a_node_that_has_run_with_them_starts(string settings, string content)
    {
        var file = Write(settings, Encoding.Latin1.GetBytes(content));

        Assert.Equal($"line 2 of {Named} contains invalid UTF-8: save the file as UTF-8", Assert.Single(TestConfig.File(file).Errors).Rule);
        var kept = ReadUndecided(file);
        Assert.Contains(kept.Written, value => value.Value == Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(Named))));

        File.WriteAllText(Named, content);
        Assert.Empty(TestConfig.File(file).Errors);
    }

    [Theory]
    [InlineData("latin1")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Undecided_file_has_the_entries_of_its_UTF8_form(string encoding)
    {
        var file = Write(Rule + "\"basic-auth FILE\" }", Encoding.GetEncoding(encoding).GetBytes($"müller:{Hash}\n"));
        var before = ReadUndecided(file).Settings!.Services.Frontends;

        File.WriteAllText(Named, $"müller:{Hash}\n");

        Assert.True(new SettingsComparer().AreEqual(before[0].Http, TestConfig.File(file).Settings!.Services.Frontends[0].Http));
    }

    [Fact]
    public void Configuration_in_UTF16_without_a_mark_is_undecided()
    {
        var file = Write("include \"FILE\"", Encoding.Unicode.GetBytes("ha.node.weight = 7\n"));

        Assert.Contains("save the file as UTF-8", Assert.Single(TestConfig.File(file).Errors).Rule);
        Assert.Equal(7, ReadUndecided(file).Settings!.Services.Node.Weight);
    }

    private static ConfigResult ReadUndecided(string file)
    {
        var read = new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadFile(file, 1);
        Assert.Empty(read.Errors);
        Assert.Single(read.Undecided);
        return read;
    }

    private string Write(string settings, byte[] content)
    {
        var file = _files.Write("node.conf", TestConfig.Node + TestConfig.App + settings.Replace("FILE", Named));
        File.WriteAllBytes(Named, content);
        return file;
    }
}
