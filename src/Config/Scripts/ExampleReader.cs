using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Scripts;

/// <summary>Reads the <c>examples</c> of a script.</summary>
internal static class ExampleReader
{
    // A documentation address (RFC 5737), as in lb route.
    private const string DefaultClient = "192.0.2.1";
    private const string DefaultOrigin = "http://www.example.com";

    public static ImmutableArray<ScriptExample> ReadAll(Section script) =>
        [.. script.GetEntries(ConfigSchema.ScriptExamples).Select(entry => Read(entry.Key, new Section(script.Reading, entry.Value)))];

    private static ScriptExample Read(string name, Section section)
    {
        var url = ReadText(section, "url", "/");
        var verbatim = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        if (!Uri.TryCreate(url.StartsWith('/') ? DefaultOrigin + url : url, verbatim, out var uri) || uri.Scheme is not ("http" or "https"))
        {
            section.Reading.Fail(section.Find("url")!, "must be a path, or an http or https URL");
            uri = new Uri(DefaultOrigin);
        }

        if (!IPAddress.TryParse(ReadText(section, "client", DefaultClient), out var client))
            section.Reading.Fail(section.Find("client")!, "must be an IP address");
        var method = ReadText(section, "method", "GET");
        if (!HttpNames.IsToken(method))
            section.Reading.Fail(section.Find("method")!, "must be a method, such as POST");
        var headers = ReadHeaders(section, "headers");
        var host = headers.Contains("\nHost:", StringComparison.OrdinalIgnoreCase) ? "" : $"\r\nHost: {uri.Authority}";
        var target = uri.PathAndQuery.StartsWith('/') ? uri.PathAndQuery : $"/{uri.PathAndQuery}";
        var expected = section.GetList("expect").Select(line => line.Text);
        var example = new ScriptExample(name, client ?? IPAddress.None, $"{method} {target} HTTP/1.1{host}{headers}\r\n\r\n", [.. expected])
        {
            ServerName = uri.Scheme == "https" ? uri.IdnHost : "",
            ResponseHead = ReadResponse(section),
            Values = ReadValues(section),
            User = ReadText(section, "user", ""),
            Time = section.Find("time") is null ? 0 : section.GetInt("time", 1, int.MaxValue),
            Counted = section.Find("counted") is null ? 0 : section.GetInt("counted", 0, int.MaxValue),
        };
        section.RejectUnknownKeys();
        return example;
    }

    private static ImmutableArray<string> ReadValues(Section section)
    {
        var lines = section.Find("values") is null ? [] : section.GetList("values");
        foreach (var line in lines.Where(each => !each.Text.Contains('=')))
            section.Reading.Fail(line, "must be \"VALUE=TEXT\", such as \"country=DE\"");
        return [.. lines.Select(line => line.Text)];
    }

    private static string ReadResponse(Section section)
    {
        var headers = ReadHeaders(section, "response-headers");
        if (section.Find("status") is null && headers.Length == 0)
            return "";
        return $"HTTP/1.1 {(section.Find("status") is null ? 200 : section.GetInt("status", 200, 599))} Example{headers}\r\n\r\n";
    }

    /// <summary>Returns the lines, each after a line break.</summary>
    private static string ReadHeaders(Section section, string key)
    {
        var lines = section.Find(key) is null ? [] : section.GetList(key);
        foreach (var line in lines.Where(each => each.Text.Split(':', 2) is not [var name, _] || !HttpNames.IsToken(name)))
            section.Reading.Fail(line, "must be \"NAME: VALUE\"");
        return string.Concat(lines.Select(line => $"\r\n{line.Text}"));
    }

    private static string ReadText(Section section, string key, string fallback) =>
        section.Find(key) is null ? fallback : section.GetText(key);
}
