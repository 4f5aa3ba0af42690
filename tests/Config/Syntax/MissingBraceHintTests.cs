using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Syntax;

public sealed class MissingBraceHintTests
{
    [Fact]
    public void Missing_closing_brace_is_located_by_indentation()
    {
        var error = TestConfig.ReadSingleError("""
            ha {
              # } does not count here
              vips {
                web { id = 51, notify = ["/bin/x", "}"]
                mail { id = 52 }
              }
            }
            """);
        Assert.Matches(
            "^invalid HOCON: .*; the '}' at .*node.conf:6 closes the '{' at .*node.conf:4, which is indented differently$", error.Rule);
    }

    [Fact]
    public void Extra_closing_brace_is_reported() =>
        Assert.Matches(
            "; the '}' at .*node.conf:4 has no matching '{'$", TestConfig.ReadSingleError("ha {\n  node { name = h1 }\n}\n}\n").Rule);

    [Fact]
    public void Unrelated_syntax_error_gets_no_indentation_hint() =>
        Assert.DoesNotContain("indented", TestConfig.ReadSingleError("ha {\n  node {\nname = [h1\n    }\n}\n").Rule);
}
