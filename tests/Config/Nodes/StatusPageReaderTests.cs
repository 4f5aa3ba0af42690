using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

public sealed class StatusPageReaderTests : IDisposable
{
    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Accepts_logins_and_a_certificate()
    {
        var pages = TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.admin.http { bind = "127.0.0.1:9000", auth = ["admin:p@ss:word"], viewers = ["monitor:x"] }
            ha.admin.http { certificate = "{{WithKey(_ca.Issue("status.example"))}}" }
            """).Admin.Http!;

        Assert.Equal("admin:p@ss:word", Assert.Single(pages.Logins));
        Assert.Equal("monitor:x", Assert.Single(pages.Viewers));
        Assert.Equal("status.example", Assert.Single(pages.Certificate!.Names));
    }

    [Theory]
    [InlineData("root")]
    [InlineData("root:")]
    [InlineData(":secret")]
    public void Login_without_a_user_or_password_is_rejected_without_showing_the_value(string login)
    {
        var error = TestConfig.ReadSingleError($"{TestConfig.Node}\nha.admin.http {{ bind = \"127.0.0.1:9000\", auth = [\"{login}\"] }}");

        Assert.Equal("ha.admin.http.auth[0]", error.Path);
        Assert.DoesNotContain(login.Trim(':'), error.ToString());
    }

    [Theory]
    [InlineData("bind = \"*:8404\"", true)]
    [InlineData("bind = \"10.77.0.11:8404\", public-metrics = true", true)]
    [InlineData("bind = \"127.0.0.1:8404\"", false)]
    [InlineData("bind = \"[::1]:8404\"", false)]
    [InlineData("bind = \"*:8404\", auth = [\"a:b\"]", false)]
    [InlineData("bind = \"*:8404\", tokens.ci = null", false)]
    public void Tokens_beside_open_pages_need_one_of_the_printed_lines(string keys, bool isRefused)
    {
        var text = $"{TestConfig.Node}\nha.admin.http {{ tokens.ci {{ secret = aaaaaaaaaaaaaaaaaaaaaaaa, level = user }}, {keys} }}\n";

        var lines = TestConfig.Text(text).Errors.SelectMany(error => error.Rule.Split('\n')).Where(line => line[0] == ' ').ToList();

        Assert.Equal(isRefused ? 2 : 0, lines.Count);
        Assert.All(lines.DefaultIfEmpty(""), line => Assert.Empty(TestConfig.Text(text + line).Errors));
    }

    private string WithKey(IssuedCertificate files)
    {
        var both = Path.Combine(_ca.Folder, "both.pem");
        File.WriteAllLines(both, [File.ReadAllText(files.Certificate), File.ReadAllText(files.Key)]);
        return both;
    }
}
