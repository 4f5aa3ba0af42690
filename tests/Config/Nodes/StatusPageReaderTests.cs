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
            ha.admin.http { bind = "127.0.0.1:9000", auth = ["admin:p@ss:word"], viewers = ["monitor:x"], certificate = "{{WithKey(_ca.Issue("status.example"))}}" }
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

    private string WithKey(IssuedCertificate files)
    {
        var both = Path.Combine(_ca.Folder, "both.pem");
        File.WriteAllLines(both, [File.ReadAllText(files.Certificate), File.ReadAllText(files.Key)]);
        return both;
    }
}
