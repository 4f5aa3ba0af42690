using System.Text.RegularExpressions;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Syntax;

public sealed class DroppedDefaultsTests
{
    private const string Self = "${?ha.sites.\"a.test\".deny}", Default = "192.0.2.1";

    private static readonly string[] Replacing = ["deny = ${bots}", "deny = ${?bots}", "deny = [\"192.0.2.4\"]"];

    private static readonly string[] Others =
    [
        "deny += \"192.0.2.3\"", $"deny = {Self} [\"192.0.2.3\"]", $"deny = {Self} ${{bots}} # bots", $"deny = ${{bots}} {Self}",
        "deny = ${?NOT_SET} // optional", "",
    ];

    [Fact]
    public void Default_list_is_lost_only_by_a_plain_assignment_or_with_a_warning_that_shows_the_repair()
    {
        string[] all = [.. Replacing, .. Others];
        Assert.All(all.SelectMany(_ => all, (first, second) => new[] { first, second }), lines =>
        {
            var result = Read(lines);
            if (lines[0].Contains("NOT_SET") && (lines[1].Contains("+=") || lines[1].Contains("${?ha.")))
            {
                Assert.Contains("NOT_SET is empty or not set", Assert.Single(result.Errors).Rule);
                return;
            }

            if (lines.Any(Replacing.Contains) || KeepsDefault(result))
            {
                Assert.Empty(result.Warnings);
                return;
            }

            lines[lines[0].Length > 0 ? 0 : 1] = Regex.Match(Assert.Single(result.Warnings), @"write (.*) \(").Groups[1].Value;
            Assert.True(KeepsDefault(Read(lines)));
            Assert.Empty(Read(lines).Warnings);
        });
    }

    private static bool KeepsDefault(ConfigResult result) => result.Settings!.Services.Backends.Single(each => each.Site == "a.test")
        .Http.Route!.Denied.SelectMany(list => list.Join()).Any(network => $"{network.BaseAddress}" == Default);

    private static ConfigResult Read(string[] lines) => TestConfig.Text($$"""
        bots = ["192.0.2.2"]
        ha.site-defaults { https = off, deny = ["{{Default}}"] }
        ha.sites."b.test" { respond = ok, deny = ${bots} }
        ha.sites."a.test" { respond = ok
        {{string.Join('\n', lines)}}
        }
        """);
}
