using HaActors.Host.Cli;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Scripts;

/// <summary>What <c>check</c> and <c>script test</c> say about a script.</summary>
public sealed class ScriptCheckTests : ScriptTest
{
    [Theory]
    [InlineData("if then", "s.lua:2: unexpected symbol near 'then'")]
    [InlineData("ha.set_heder('a', 'b')", "s.lua:2: unknown function ha.set_heder; did you mean ha.set_header?")]
    [InlineData("ha:deny()", "s.lua:2: ha:deny must be written ha.deny")]
    [InlineData("deny()", "s.lua:2: unknown name deny; did you mean ha.deny?")]
    [InlineData("io.open('/etc/passwd')", "s.lua:2: unknown name io; a script has no files")]
    [InlineData("string.dump(on_request)", "s.lua:2: unknown function string.dump")]
    [InlineData("end function on_respones()", "s.lua:2: on_respones is not one of on_request, on_response")]
    public void Check_names_the_mistake_and_its_line(string code, string error) =>
        Assert.StartsWith(error, TestConfig.ReadSingleError(TextOf("\"a.test\" { to = @A, script = s }", Declare(OnRequest(code)))).Rule);

    [Fact]
    public void Check_accepts_own_globals_and_library_functions_after_many_constants_and_runs_nothing()
    {
        var words = string.Join(", ", Enumerable.Range(0, 300).Select(number => $"'w{number}'"));
        var source = $"\ufeffwords = {{ {words} }}\nfunction string.trim() end\nlate = words\nwhile late do end\n"
            + OnRequest("string.trim()");

        var script = Read("\"a.test\" { to = @A, script = s }", Declare(source)).Scripts.Single().Script;

        Assert.Equal([ScriptHandler.OnRequest], script.Handlers);
        Assert.Contains("s.lua:4: ran out of time", Assert.Throws<ListenException>(() => Start(source)).Message);
    }

    [Theory]
    [InlineData("script = t", "", "t: must be a name in ha.scripts")]
    [InlineData("response-rules = [\"script s\"]", "", "s.lua defines no function on_response")]
    [InlineData("script = s", "backends = [b]", "only a frontend's rules can select its backends")]
    [InlineData("script = s", "keys.other = hunter2", "must be the absolute path of a file")]
    [InlineData("script = s", "keys.other = \"/dev/null\"", "anyone could sign")]
    [InlineData("script = s", "lists.other = [DE]", "a script reads ha.get")]
    [InlineData("script = s", "examples.a { values = [country], expect = pass }", "VALUE=TEXT")]
    [InlineData("script = s", "counters.other = 2d", "must be a duration")]
    [InlineData("script = s", "examples.a { uri = \"/\", expect = pass }", "unknown key")]
    public void Setting_that_cannot_apply_is_refused(string site, string keys, string rule)
    {
        var error = TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, {site} }}", Declare(OnRequest(""), keys)));

        Assert.Contains(rule, error.Rule);
        Assert.DoesNotContain("hunter2", $"{error}");
    }

    [Fact]
    public void Examples_supply_values_and_find_downloaded_lists_empty()
    {
        var source = OnRequest("if ha.listed('far') or ha.map('far', 'a') or ha.get('country') == 'DE' then ha.deny() end");
        var file = Files.Write("node.conf", Declare(source, """
            lists.far = ["https://a.test/list"], maps.far = "https://a.test/map"
            examples { unknown.expect = pass, german { values = ["country=DE"], expect = "deny 403" } }
            """));
        using var output = new StringWriter();

        new ScriptCommand(output, output).Test(file, only: null);

        Assert.EndsWith("2 passed, 0 failed\n", output.ToString());
    }

    [Fact]
    public void Script_test_reports_each_example_that_fails()
    {
        var source = OnRequest("if ha.now() < 100 or ha.count('c', 'k') > 5 then ha.deny(429) end ha.log('ignored')");
        var file = Files.Write("node.conf", Declare(source, """
            examples {
              early { time = 99, expect = "deny 429" }
              used { counted = 5, expect = "deny 429" }
              good.expect = pass
              wrong { client = "::1", method = PUT, headers = ["Host: b.test"], expect = "deny 403" }
            }
            """));
        using var output = new StringWriter();

        Assert.Equal(1, new ScriptCommand(output, output).Test(file, only: "s"));

        Assert.Equal("""
            ok s early
            ok s used
            ok s good
            ha.scripts.s.examples.wrong: expected ["deny 403"], but the script decided ["pass"]
            3 passed, 1 failed

            """, output.ToString());
    }
}
