using System.Text.RegularExpressions;

namespace HaActors.Config.Reference;

/// <summary>Shows how a key is written.</summary>
internal static partial class KeyExamples
{
    // The keys whose description and default show no typical value.
    private static readonly Dictionary<string, string> Values = new()
    {
        ["sites"] = "{ \"www.example.com\" { to = \"10.0.0.21:8080\" } }",
        ["services"] = "{ ssh { listen = 2222, to = [\"10.0.0.21:22\"] } }",
        ["vips"] = "{ main { addresses = [\"10.0.0.100/24\"] } }",
        ["frontends"] = "{ www { bind = [\"*:80\"], backend = app } }",
        ["backends"] = "{ app { servers = [\"10.0.0.21:8080\"] } }",
        ["servers"] = "{ s1 { address = \"10.0.0.21:8080\" } }",
        ["userlists"] = "{ staff { file = \"/etc/haactors/htpasswd\" } }",
        ["scripts"] = "{ signed { file = \"/etc/haactors/signed.lua\" } }",
        ["limits"] = "{ crowd { over = \"src conn-rate 20/10s\", then = reject } }",
        ["paths"] = "{ \"/api\" { to = \"10.0.0.31:8080\" } }",
        ["routes"] = "{ beta { if = \"{ cookie(beta) yes }\", to = \"10.0.0.31:8080\" } }",
        ["check"] = "{ type = http, uri = \"/health\" }",
        ["acme"] = "{ email = \"ops@example.com\" }",
        ["alerts"] = "{ mail = [\"ops@example.com\"] }",
        ["targets"] = "{ chat { webhook = \"https://chat.example.com/hooks/KEY\" } }",
        ["compression"] = "{ algo = [gzip] }",
        ["cookie"] = "{ name = SERVER }",
        ["headers"] = "{ X-Frame-Options = DENY }",
        ["request-headers"] = "{ X-Tenant = shop }",
        ["acls"] = "{ api = \"path-beg /api/\" }",
        ["error-files"] = "{ 503 = \"/etc/haactors/503.html\" }",
        ["server-error-pages"] = "{ 404 = \"/etc/haactors/404.html\" }",
        ["addresses"] = "[\"10.0.0.100/24\"]",
        ["seeds"] = "[10.0.0.11, 10.0.0.12]",
        ["address"] = "\"10.0.0.21:8080\"",
        ["to"] = "[\"10.0.0.21:8080\"]",
        ["backup"] = "[\"10.0.0.22:8080\"]",
        ["bind"] = "[\"*:80\"]",
        ["listen"] = "2222",
        ["id"] = "51",
        ["backend"] = "app",
        ["root"] = "\"/srv/www\"",
        ["health"] = "\"/health\"",
        ["monitor"] = "\"/\"",
        ["aliases"] = "[\"www.example.com\"]",
        ["listed-names"] = "[\"/etc/haactors/customers.txt\"]",
        ["allow"] = "[\"10.0.0.0/8\"]",
        ["deny"] = "[\"192.0.2.0/24\"]",
        ["rules"] = "[\"deny if { path-beg /admin }\"]",
    };

    // The same names mean something else in these blocks.
    private static readonly string[] OtherMeanings =
        ["ha.node.", "ha.admin.", "ha.log.", "ha.providers.", "ha.server-defaults.", "ha.vips.NAME.routes"];

    public static string Format(string key, KeyEntry entry) => Join(key, FindValue(entry));

    /// <summary>Returns an example of a named entry, such as a VIP, or null.</summary>
    public static string? FindEntry(string kind) => Values.GetValueOrDefault(kind) is ['{', ' ', .. var entry, ' ', '}'] ? entry : null;

    private static string Join(string key, string value) => value.StartsWith('{') ? $"{key} {value}" : $"{key} = {value}";

    private static string FindValue(KeyEntry entry)
    {
        if (!entry.IsBlock && ExamplePattern().Match(entry.Description) is { Success: true } example)
            return entry.Default == "[]" && example.Groups[1].Value[0] != '[' ? $"[{example.Groups[1].Value}]" : example.Groups[1].Value;
        if (Values.GetValueOrDefault(entry.Name) is { } typical && Fits(typical, entry))
            return typical;
        if (KeySearch.ChildrenOf(entry).FirstOrDefault(child => !child.IsBlock) is { } first)
            return $"{{ {Format(first.Name, first)} }}";
        return entry.Default switch
        {
            "true" or "on" => "off",
            "false" or "off" => "on",
            "[]" => "[...]",
            "\"\"" => "\"...\"",
            null => entry.IsBlock ? "{ ... }" : "VALUE",
            var value => value,
        };
    }

    private static bool Fits(string value, KeyEntry entry) =>
        (entry.Name == "address" && entry.IsRequired)
        || (!Array.Exists(OtherMeanings, block => entry.Path.StartsWith(block, StringComparison.Ordinal))
            && (value.StartsWith('{') ? entry.Default is null : !entry.IsBlock));

    [GeneratedRegex("""(?:such as (?=["\[])|Example: )("[^"]*"|\[[^\]]*\]|[\w.]*\w)""")]
    private static partial Regex ExamplePattern();
}
