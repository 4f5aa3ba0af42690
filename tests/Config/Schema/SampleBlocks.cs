using System.Runtime.CompilerServices;
using HaActors.Config.Syntax;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Schema;

/// <summary>An entry of one kind, with a key that has two possible values.</summary>
/// <param name="Entry">Its path, as written in HOCON.</param>
/// <param name="Keys">Its other required keys.</param>
/// <param name="Removed">What <c>config apply</c> reports if the entry is removed.</param>
internal sealed record SampleBlock(EntryKind Kind, string Entry, string Keys, string Key, string First, string Second, string Removed = "")
{
    public string DottedKey => $"{Entry}.{Key}".Replace("\"", "");

    public string With(string value) => $"{Entry} {{ {Keys}{(Keys.Length > 0 ? "," : "")} {Key} = {value} }}\n";
}

/// <summary>A valid configuration, and an entry of every kind that can be added to it.</summary>
internal static class SampleBlocks
{
    private static readonly string Script = $"file = \"{FindScript()}\"";

    public static readonly string Base = TestConfig.Node + TestConfig.App + $"ha.scripts.base {{ {Script} }}\n" + """
        ha.admin.http.bind = "127.0.0.1:8404"
        ha.clients.allowed = ["https://a.test/x"]
        ha.frontends.www { bind = "*:8443", mode = http, backend = app, tls.acme { names = [www.test], challenge = tls-alpn-01 } }
        ha.sites."shop.example.to".to = "10.0.0.21:8080"

        """;

    private const string Hash = "$2y$05$abcdefghijklmnopqrstuu5s2v8.iXieOjg/.AySBTTZIIVFJeBui";

    private static readonly SampleBlock[] All =
    [
        new(ConfigSchema.Vips, "ha.vips.x", "id = 1, addresses = \"10.77.0.101/24\"", "weight", "2", "3", "address 10.77.0.101"),
        new(ConfigSchema.Tracks, "ha.track.x", "type = interface, interface = eth1", "weight", "2", "3"),
        new(ConfigSchema.Providers, "ha.providers.x", "type = program, query = /bin/true, claim = /bin/true", "timeout", "2s", "3s"),
        new(ConfigSchema.Sites, "ha.sites.\"wiki.example.com\"", "to = \"a:80\"", "health", "/a", "/b", "site wiki.example.com"),
        new(ConfigSchema.Paths, "ha.sites.\"shop.example.to\".paths.\"/v1.0\"", "to = \"a:80\"", "health", "/a", "/b"),
        new(ConfigSchema.Routes, "ha.sites.\"shop.example.to\".routes.x", "to = \"a:80\"", "health", "/a", "/b"),
        new(ConfigSchema.Services, "ha.services.x", "listen = \"*:81\", to = a", "timeout", "2h", "3h", "frontend x, TCP port 0.0.0.0:81"),
        new(ConfigSchema.Frontends, "ha.frontends.x", "bind = \"*:81\", backend = app", "maxconn", "2", "3",
            "frontend x, TCP port 0.0.0.0:81"),
        new(ConfigSchema.Limits, "ha.frontends.www.limits.x", "over = \"src conn-rate 20/10s\"", "then", "log", "reject"),
        new(ConfigSchema.AcmeCertificates, "ha.frontends.www.tls.acme-certificates.x", "names = [x.test]", "key-type", "rsa", "ecdsa"),
        new(ConfigSchema.ClientAuth, "ha.frontends.www.tls.client-auth.x", "client-verify = none", "names", "a.test", "b.test"),
        new(ConfigSchema.Backends, "ha.backends.x", "servers = [\"a:80\"]", "retries", "1", "2"),
        new(ConfigSchema.Servers, "ha.backends.app.servers.x", "address = \"a:80\"", "weight", "2", "3"),
        new(ConfigSchema.UserLists, "ha.userlists.x", "", "users", $"\"ann:{Hash}\"", $"\"bob:{Hash}\""),
        new(ConfigSchema.Lists, "ha.lists.x", "url = \"https://a.test/x\"", "interval", "2h", "3h"),
        new(ConfigSchema.Scripts, "ha.scripts.x", $"{Script}, counters.c = 1m", "counter-size", "2000", "3000"),
        new(ConfigSchema.ScriptExamples, "ha.scripts.base.examples.x", "expect = [pass]", "url", "/a", "/b"),
        new(ConfigSchema.ApiTokens, "ha.admin.http.tokens.x", "secret = abcdefghijklmnopqrstuvwxyz", "level", "user", "admin"),
        new(ConfigSchema.ProxyGroups, "ha.clients.proxy-groups.x", "trusted-proxies = [192.0.2.1]", "header", "X-A", "X-B"),
        new(ConfigSchema.AlertTargets, "ha.alerts.targets.x", "mail = \"a@b.test\"", "min-level", "warning", "bad"),
    ];

    /// <summary>Comes from the schema, so a new kind fails every test until it has a sample.</summary>
    public static TheoryData<string> Kinds => [.. ConfigSchema.Entries.Select(kind => kind.Key)];

    public static SampleBlock Of(string kind) => All.Single(sample => sample.Kind.Key == kind);

    public static ConfigResult Read(string text)
    {
        var result = TestConfig.Text(Base + text);
        Assert.Empty(result.Errors);
        return result;
    }

    /// <summary>Parses a text without validating it.</summary>
    public static ConfigObject Parse(string text) => ConfigTree.Parse(ConfigLoader.FromText("text", text), [])!;

    public static string? ValueOf(ConfigObject root, string dottedKey)
    {
        var values = WrittenValue.FromTree(root).Where(value => value.Path.Split('[')[0] == dottedKey).ToList();
        return values.Count == 0 ? null : string.Join(' ', values.Select(value => value.Value));
    }

    private static string FindScript([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "pass.lua");
}
