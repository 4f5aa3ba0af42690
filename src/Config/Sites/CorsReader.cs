using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Reads the <c>cors</c> block of a site or path.</summary>
internal static partial class CorsReader
{
    private const int MaxNames = 100;

    private const string OriginRule = "must be a scheme and a host in ASCII, without a path, such as \"https://app.example.com\", "
        + "\"http://localhost:3000\" or \"https://*.example.com\", or only \"*\"";

    // Browsers compare methods by case, and these are sent in upper case.
    private static readonly string[] NormalizedMethods = ["DELETE", "GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH"];

    /// <summary>Returns null for a path without its own block, and for a site without origins.</summary>
    /// <param name="headers">The entry's response headers, including the inherited ones.</param>
    public static CorsSettings? Read(Section entry, PathKey path, ConfigObject? headers)
    {
        var section = entry.GetSection("cors");
        var own = entry.FindOwn("cors") as ConfigObject;
        var isPath = path.Text.Length > 0;
        var settings = ReadBlock(section);
        if (own is not null && own.Find("origins") is null && (settings.Origins.IsEmpty || path.Pattern is not null))
            section.Reading.Fail(own, "needs origins, as in cors.origins = [\"https://app.example.com\"]");
        if (settings.Origins.IsEmpty)
            return isPath && own is not null ? settings : null;
        RejectConflicts(section, settings, headers);
        return isPath && own is null ? null : settings;
    }

    /// <summary>Validates each key separately.</summary>
    public static CorsSettings ReadBlock(Section section)
    {
        var settings = new CorsSettings(ReadList(section, "origins", ReadOrigin, OriginRule, int.MaxValue))
        {
            Methods = ReadList(section, "methods", ReadMethod, "must be a method, such as PUT, or only \"*\"", MaxNames),
            AllowedHeaders = ReadHeaders(section, "allow-headers"),
            ExposedHeaders = ReadHeaders(section, "expose-headers"),
            AllowsCredentials = section.GetBool("credentials"),
            MaxAge = section.GetDuration("max-age", TimeSpan.Zero, TimeSpan.FromHours(24)),
        };
        section.RejectUnknownKeys();
        return settings;
    }

    private static void RejectConflicts(Section section, CorsSettings settings, ConfigObject? headers)
    {
        if (settings is { AllowsCredentials: true, Origins: [CorsSettings.Any] })
        {
            section.Reading.Fail(section.Find("origins")!, "cannot be \"*\" with credentials = on, because every web site could then act "
                + "as a logged-in user. List the origins, or write credentials = off");
        }

        if (settings is { AllowsCredentials: true, ExposedHeaders: [CorsSettings.Any] })
            section.Reading.Fail(section.Find("expose-headers")!, "must list the names with credentials = on, because browsers ignore *");
        foreach (var (name, value) in headers?.Fields ?? [])
        {
            if (name.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase) && !RouteReader.IsEmpty(value))
                section.Reading.Fail(value, "cannot be combined with cors, which sets the headers of CORS; remove one of them");
        }
    }

    private static ImmutableArray<string> ReadHeaders(Section section, string key) =>
        ReadList(section, key, name => IsName(name) ? name : null, "must be the name of a header, or only \"*\"", MaxNames);

    /// <param name="read">Returns null for an invalid item.</param>
    private static ImmutableArray<string> ReadList(Section section, string key, Func<string, string?> read, string rule, int maxCount)
    {
        var items = section.GetList(key);
        if (items is [{ Text: CorsSettings.Any }])
            return [CorsSettings.Any];
        if (items.Length > maxCount)
            section.Reading.Fail(section.Find(key)!, $"must have at most {maxCount} items");
        foreach (var item in items.Where(item => read(item.Text) is null))
            section.Reading.Fail(item, rule);
        return [.. items.Select(item => read(item.Text)).OfType<string>().Distinct()];
    }

    private static bool IsName(string text) => text != CorsSettings.Any && HttpNames.IsToken(text);

    private static string? ReadMethod(string text) =>
        IsName(text) ? Array.Find(NormalizedMethods, method => method.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text : null;

    /// <summary>Returns the origin as a browser sends it: in lower case, and without the scheme's default port.</summary>
    private static string? ReadOrigin(string text)
    {
        var match = OriginPattern().Match(text.ToLowerInvariant());
        var (scheme, host, port) = (match.Groups["scheme"].Value, match.Groups["host"].Value, match.Groups["port"].Value);
        if (!match.Success || (port.Length > 0 && !ushort.TryParse(port, out _)))
            return null;
        return (scheme, port) is (_, "") or ("https", "443") or ("http", "80") ? $"{scheme}://{host}" : $"{scheme}://{host}:{port}";
    }

    // A wildcard needs two labels after it, because *.com would admit any site.
    [GeneratedRegex(@"^(?<scheme>[a-z][a-z0-9+.-]{0,31})://"
        + @"(?<host>(\*\.[a-z0-9_-]{1,63}\.)?[a-z0-9_-][a-z0-9_.-]{0,252}|\[[0-9a-f:]{2,39}\])(:(?<port>[1-9][0-9]{0,4}))?\z")]
    private static partial Regex OriginPattern();
}
