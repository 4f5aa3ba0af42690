using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

public sealed class AccessDigestTests
{
    private const string Pages = TestConfig.Node + """
        ha.admin.http { bind = "127.0.0.1:8404", auth = ["a:1", "b:2"], tokens.ci { secret = aaaaaaaaaaaaaaaaaaaaaaaa, level = deploy } }

        """;

    [Theory]
    [InlineData("tokens.ci = null", "", false)]
    [InlineData("tokens.ci.level = admin", "", false)]
    [InlineData("auth = [\"a:1\"]", "", false)]
    [InlineData("auth = [\"b:2\", \"a:1\"], bind = \"127.0.0.1:8405\"", "", true)]
    [InlineData("auth = [\"a:1\"]", "ha.admin.http.auth", true)]
    [InlineData("tokens.ci = null", "ha.admin.http.tokens.ci", true)]
    public void Digest_follows_the_tokens_and_logins_that_are_not_declared_local(string change, string declared, bool isSame)
    {
        var text = $"{Pages}ha.node.local-keys = [{declared}]\n";
        Assert.Equal(isSame, DigestOf(text) == DigestOf($"{text}ha.admin.http {{ {change} }}"));
    }

    private static string DigestOf(string text) => TestConfig.ReadValid(text).Services.Fingerprint!.Access;
}
