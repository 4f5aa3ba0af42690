using System.Text.RegularExpressions;
using HaActors.Lab.Tests.Counterparts;
using HaActors.Lab.Tests.Manual;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Traffic.Caddy;

/// <summary>Sends requests.txt through a default site and through Caddy. differences.txt has the reason for each difference.</summary>
public sealed class CaddyComparisonTests
{
    private const string Program = "/usr/bin/caddy";

    private static readonly string Folder = Path.Combine(HowToPage.Repository, "tests/Lab/Traffic/Caddy");

    [Fact]
    public void Server_and_client_receive_the_same_except_for_the_listed_differences()
    {
        Assert.SkipUnless(File.Exists(Program), "needs Caddy: Debian package caddy");
        using var site = new CounterpartSite();
        using var ca = new TestCa();
        var issued = ca.Issue("a.test");
        Write("upload", string.Concat(Enumerable.Range(0, 50_000)));
        using var server = Start("server", "/usr/bin/python3", $"{Folder}/server.py", PathOf("request"));
        var caddyfile = Write("Caddyfile", $"a.test {{\ntls {issued.Certificate} {issued.Key}\nreverse_proxy {Address}:8080\n}}\n");
        using var caddy = Start("caddy", "env", "-i", $"HOME={PathOf("home")}", Program, "run", "--config", caddyfile);
        Programs.Start(
            $$"""ha.sites."a.test" { to = "{{Address}}:8080", certificate = "{{issued.Certificate}}", key = "{{issued.Key}}" }""",
            site.SecondNode);
        foreach (var proxy in new[] { Address, SecondAddress })
            Await("^200$", () => Send(proxy, "/", []).GetValueOrDefault("client status", ""));

        var found = ReadLines("requests.txt").Select(line => line.Split(" | ")).SelectMany(Compare).ToList();

        var listed = ReadLines("differences.txt").Select(line => new Regex($"^{line}$")).ToList();
        var unexplained = found.Where(difference => !listed.Exists(pattern => pattern.IsMatch(difference))).ToList();
        Assert.True(unexplained.Count == 0, string.Join('\n', unexplained));
        Assert.All(listed, pattern => Assert.Contains(found, pattern.IsMatch));
    }

    private static IEnumerable<string> ReadLines(string name) => File.ReadLines($"{Folder}/{name}").Where(line => line is [not '#', ..]);

    private static IEnumerable<string> Compare(string[] request) =>
        from version in request.Any(word => word.StartsWith("--http", StringComparison.Ordinal)) ? ["1.1"] : new[] { "1.1", "2" }
        let ours = Send(SecondAddress, request[1], [$"--http{version}", .. request[2..]])
        let theirs = Send(Address, request[1], [$"--http{version}", .. request[2..]])
        from part in ours.Keys.Union(theirs.Keys)
        where ours.GetValueOrDefault(part) != theirs.GetValueOrDefault(part)
        select $"{request[0]}/{version[0]} {part}: {Show(ours, part)} <> {Show(theirs, part)}";

    private static string Show(Dictionary<string, string> parts, string name) =>
        string.Concat(parts.GetValueOrDefault(name, "none").Replace('\n', ' ').Take(60));

    /// <summary>Returns the parts of the request at the server and of the response at the client.</summary>
    private static Dictionary<string, string> Send(string proxy, string target, string[] options)
    {
        Write("request", "");
        var response = Run(
        [
            "curl", "-q", "-iks", "--noproxy", "*", "--max-time", "60", "--path-as-is", "--connect-to", $"::{proxy}:",
            .. options.Select(option => option.Replace("UPLOAD", PathOf("upload")).Replace("LONG", new string('x', 20_000))),
            target[0] == '/' ? $"https://a.test{target}" : target,
        ]);
        // Whether an interim response is seen depends on timing. The reason phrase has no meaning.
        response = Regex.Replace(response.Replace("\r", ""), @"\A(HTTP/\S+ 100.*\n(.+\n)*\n)*HTTP/\S+ (?<status>\d+).*", "${status}");
        return Split("server", "line", File.ReadAllText(PathOf("request"))).Concat(Split("client", "status", response)).ToDictionary();
    }

    private static IEnumerable<(string Name, string Value)> Split(string side, string firstLine, string message)
    {
        if (message.Length == 0)
            yield break;
        var parts = message.Split("\n\n", 2);
        var lines = parts[0].Split('\n');
        yield return ($"{side} {firstLine}", lines[0]);
        foreach (var fields in lines[1..].Select(line => line.Split(':', 2)).GroupBy(field => field[0].ToLowerInvariant()))
            yield return ($"{side} {fields.Key}", fields.Key == "date" ? "set" : string.Join(" + ", fields.Select(each => each[1].Trim())));
        if (parts.Length > 1)
            yield return ($"{side} body", parts[1]);
    }
}
