using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// Names the parts of a request that actions write and samples read. The names are used to find conditions that depend on a rule that could
/// not be imported.
/// </summary>
internal static class StaleSample
{
    /// <summary>The URI as the client sent it, which rules cannot read after the path has been rewritten.</summary>
    public const string OriginalUri = "capture.req.uri";

    public const string Source = "src";
    public const string ConnectionCounter = "connection counter";

    private const string AnyHeader = "hdr";

    public static string[] PartsWrittenBy(ImmutableArray<string> action) => action switch
    {
        ["set-src" or "expect-proxy" or "expect-netscaler-cip", ..] => [Source],
        ["set-dst" or "set-dst-port", ..] => ["dst"],
        ["set-method", ..] => ["method"],

        // normalize-uri affects only tests of the query, because HaActors ACLs always test the normalized path.
        ["set-query" or "normalize-uri", ..] => ["query"],
        ["set-path" or "set-pathq" or "set-uri" or "replace-path" or "replace-pathq" or "replace-uri", ..] => ["path", "query"],
        ["reqrep" or "reqirep", ..] => ["path", "query", "method", AnyHeader],
        ["del-header", var prefix, "-m", "beg"] => [FormatHeaderSample($"{prefix}*")],
        [var name, ..] when name.StartsWith("set-var", StringComparison.Ordinal) => [$"var({ImportedVariables.NameOf(name)})"],
        ["set-header" or "add-header" or "del-header" or "replace-header" or "replace-value", var name, ..] => [FormatHeaderSample(name)],
        [var name, ..] when name.StartsWith("track-sc", StringComparison.Ordinal) => ["counter"],
        _ => [],
    };

    public static string[] PartsReadBy(SampleCall fetch) => fetch.Name.Split('_') switch
    {
        ["src"] => [Source],
        ["src" or "sc" or "sc0" or "sc1" or "sc2", "conn", ..] => [Source, ConnectionCounter],
        ["src" or "sc" or "sc0" or "sc1" or "sc2", ..] => [Source, "counter"],
        ["url" or "pathq", ..] => ["query"],
        ["base"] => ["path", FormatHeaderSample("host")],
        ["hdr" or "fhdr", ..] => PartsOfHeader(fetch[0]),
        ["cook", ..] => PartsOfHeader("cookie"),
        ["http", "auth", ..] => PartsOfHeader("authorization"),
        ["var"] => [$"var({fetch[0]})"],
        var parts => [parts[0]],
    };

    /// <summary>Returns the parts that an action copies into its result.</summary>
    public static IEnumerable<string> PartsCopiedBy(ImmutableArray<string> action) => action.Skip(1)
        .SelectMany(word => action[0].StartsWith("set-var(", StringComparison.Ordinal) ? [word] : word.Split("%[").Skip(1))
        .SelectMany(text => Sample.Parse(text.Split(']')[0]) is { } sample ? PartsReadBy(sample.Fetch) : []);

    /// <summary>True if the part reaches the next proxy with the request.</summary>
    public static bool IsForwarded(string part, bool acceptsProxy) =>
        part.Split('(')[0] is AnyHeader or "path" or "query" or "method" || (acceptsProxy && part is Source or "dst");

    /// <summary>True for a named header or variable, with which a rule can mark a client for a later route or redirect.</summary>
    public static bool IsMarker(string part) => part.Contains('(') && part != FormatHeaderSample("host");

    // Includes each prefix of the name, because del-header can select headers by prefix.
    private static string[] PartsOfHeader(string name) =>
        [AnyHeader, FormatHeaderSample(name), .. Enumerable.Range(1, name.Length).Select(end => FormatHeaderSample($"{name[..end]}*"))];

    private static string FormatHeaderSample(string name) => $"hdr({name.ToLowerInvariant()})";
}
