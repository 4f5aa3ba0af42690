using System.Text.Json;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Contract;

/// <summary>Runs a node with the configuration of a release's contract, and lists the names that it shows to other programs.</summary>
internal sealed partial class ContractNode : IDisposable
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private const string Vip = "10.77.0.101";
    private const string Token = "secret-of-the-contract-test-0123456789";

    private readonly IDisposable _hosts = LabFixture.Hosts((Host, $"{Address}/24"));
    private readonly LabNode _node = new(Host, Address, Programs.Folder);

    public void Start(string configuration)
    {
        new LabCluster(_node).CreateKey();
        LabSite.AddTls();
        File.WriteAllText(Path.Combine(LabNetwork.StateFolder, "app.servers"), "web1 127.0.0.1:9000\n");
        _node.UseStateFolder();
        var settings = configuration.Replace("FOLDER", LabNetwork.StateFolder);
        Programs.Start(settings, _node);
        Poll.Until(() => Get("/alive", Vip).Length > 0, "the VIP serves requests");
        Poll.Until(() => _node.Pbm("ban", "add", "-network", "192.0.2.1").Status == 0, "a ban is added");
        var apply = _node.BuildPbmArguments("config", "apply", "-watch", "no", "-file", _node.Config);
        if (settings.Contains("apply.enabled", StringComparison.Ordinal))
            Poll.Until(() => Shell.Try("ip", apply).Status == 0, "a revision is applied");
    }

    /// <summary>Returns the names of one kind. A table or series appears only after the node's first report on it.</summary>
    /// <param name="wanted">Names of that kind. They select the routes and commands to try.</param>
    public IEnumerable<string> ReadNames(string kind, IEnumerable<string> wanted) => kind switch
    {
        "route" => wanted.Where(route => Get(route).Length > 0),
        "metric" => MetricType().Matches(Get("/metrics")).Select(match => match.Groups[1].Value),
        "label" => ReadLabels().Select(label => $"{label.Metric} {label.Name}"),
        "json" => ReadJsonKeys(wanted.Select(name => name[..name.LastIndexOf(' ')]).Distinct()),
        "api" => ReadApi(),
        "generated" => ReadGeneratedNames(),
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "not a kind of name"),
    };

    public void Dispose()
    {
        _node.Dispose();
        _hosts.Dispose();
    }

    private static IEnumerable<(string Metric, string Name, string Value)> ReadLabels() =>
        from line in Get("/metrics").Split('\n')
        from label in Label().Matches(line)
        select (line.Split('{')[0], label.Groups[1].Value, label.Groups[2].Value);

    private IEnumerable<string> ReadJsonKeys(IEnumerable<string> commands) =>
        from command in commands
        let result = _node.Pbm([.. command.Split(' '), "-o", "json"])
        where result.Output.StartsWith('[')
        from row in JsonElement.Parse(result.Output).EnumerateArray()
        from key in row.EnumerateObject()
        select $"{command} {key.Name}";

    /// <summary>The operations of the REST API, their parameters, and the properties of its schemas.</summary>
    private static IEnumerable<string> ReadApi()
    {
        var api = JsonElement.Parse(Curl("--oauth2-bearer", Token, "http://127.0.0.1:9000/v1/openapi.json"));
        foreach (var path in api.GetProperty("paths").EnumerateObject())
        {
            foreach (var method in path.Value.EnumerateObject())
            {
                yield return $"{method.Name} {path.Name}";
                var parameters = method.Value.TryGetProperty("parameters", out var list) ? list.EnumerateArray().ToArray() : [];
                foreach (var parameter in parameters)
                    yield return $"{method.Name} {path.Name} {parameter.GetProperty("name")}";
                foreach (var property in ReadProperties(method.Value, api))
                    yield return $"{method.Name} {path.Name} .{property}";
            }
        }
    }

    /// <summary>Returns the property names of all schemas below an element. Type names are not part of the contract.</summary>
    private static IEnumerable<string> ReadProperties(JsonElement element, JsonElement api)
    {
        if (element.ValueKind != JsonValueKind.Object)
            return [];
        if (element.TryGetProperty("$ref", out var reference))
            return ReadProperties($"{reference}".Split('/')[1..].Aggregate(api, (parent, name) => parent.GetProperty(name)), api);
        if (element.TryGetProperty("properties", out var properties))
            return properties.EnumerateObject().Select(property => property.Name);
        return element.EnumerateObject().SelectMany(child => ReadProperties(child.Value, api));
    }

    /// <summary>The names that sites stand for, wherever scripts can see them.</summary>
    private IEnumerable<string> ReadGeneratedNames()
    {
        var expanded = Programs.RunIn(Host, Programs.Find("haactors"), "expand", "--config", _node.Config).Output;
        string[] named = ["frontend", "backend", "server"];
        return
        [
            .. GeneratedName().Matches(expanded).Select(name => $"expand {name.Value}"),
            .. _node.ShowTable("lb").Select(row => $"json {row["backend"]}/{row["server"]}"),
            .. ReadLabels().Where(label => named.Contains(label.Name)).Select(label => $"metric {label.Name}={label.Value}"),
            .. Enumerable.Range(0, 4)
                .Select(request => SetCookie().Match(Curl("--include", $"http://{Vip}/alive?{request}")))
                .Where(cookie => cookie.Success)
                .Select(cookie => $"cookie {cookie.Groups[1].Value}"),
        ];
    }

    private static string Get(string path, string server = "127.0.0.1:9000") => Curl($"http://{server}{path}");

    private static string Curl(params string[] arguments) =>
        Programs.RunIn(Host, ["curl", "--noproxy", "*", "--silent", "--fail", "--max-time", "20", .. arguments]).Output;

    [GeneratedRegex("^# TYPE (.+)$", RegexOptions.Multiline)]
    private static partial Regex MetricType();

    [GeneratedRegex("""[{,](\w+)=\x22([^\x22]*)""")]
    private static partial Regex Label();

    [GeneratedRegex(@"\bsites?-[\w-]+(?=\x22? \{)")]
    private static partial Regex GeneratedName();

    [GeneratedRegex("^set-cookie: ([^;]+)", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex SetCookie();
}
