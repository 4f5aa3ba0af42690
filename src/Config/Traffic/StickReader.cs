using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's <c>stick</c> and <c>stick-table</c>.</summary>
internal static class StickReader
{
    private const string Syntax = "must be \"on src\", \"on hdr(NAME)\" or \"on cook(NAME)\"; \"on TEXT\" with variables, such as "
        + "\"on %[url_param(room)]\"; or \"learn cook(NAME)\". \"if CONDITION\" may follow";

    // Sessions usually end after half an hour without a request, and an entry can expire an eighth of its lifetime early.
    private static readonly TimeSpan LearnedLifetime = TimeSpan.FromHours(1);

    // HAProxy's table types. Here ip holds both IPv4 and IPv6 addresses.
    private static readonly Dictionary<string, bool> IsAddressType = new() { ["ip"] = true, ["string"] = false };

    /// <summary>Returns null if the backend uses no stick table.</summary>
    public static StickSettings? Read(Section section)
    {
        var table = section.GetSection("stick-table");
        var isAddressType = table.GetChoice("type", IsAddressType);
        var settings = new StickSettings(
            StickKey.Source,
            "",
            table.GetInt("size", 8, 10_000_000),
            table.GetDuration("expire", TimeSpan.FromSeconds(1), TimeSpan.FromDays(365)))
        {
            Length = table.GetInt("len", 1, 64),
        };
        table.RejectUnknownKeys();
        if (section.GetScalar("stick") is not { Text.Length: > 0 } line)
            return null;
        var (key, condition) = KeySyntax.SplitCondition(AclReader.WithoutSkippedFiles(section.Reading, line).Text);
        if (AclReader.Parse(section.Reading, line, _ => ParseKey([.. RuleTokenizer.Split(key)!], settings)) is not { } stick)
            return null;
        if (stick.HasHashes)
            RejectUnusedKeys(table, isAddressType);
        else if (isAddressType != (stick.On == StickKey.Source))
            section.Reading.Fail(line, $"needs stick-table type = {(isAddressType ? "string" : "ip")}");
        if (stick.Learns && ReferenceConf.IsDefault(table.Find("expire")))
            stick = stick with { Expire = LearnedLifetime };
        return condition.Length == 0 ? stick : AddCondition(stick, condition, line, section);
    }

    private static StickSettings ParseKey(string[] words, StickSettings table) => words switch
    {
        ["on", "src"] => table,
        ["on", var call] when WithName(table, call) is { } named => named,
        ["on", var call, "learn"] when WithName(table, call) is { } named => named with { Learns = true },
        ["learn", var call] when WithName(table, call) is { } named => named with { Learns = true, OnlyMatches = true },
        ["on", .. var rest] when KeySyntax.Parse(rest, RuleKind.BackendRequest) is { } text =>
            table with { On = StickKey.Text, Name = text, ReadsRequest = new TextKey(text).Format.Scope > ValueScope.Tls },
        _ => throw new FormatException(Syntax),
    };

    private static StickSettings? WithName(StickSettings table, string call) =>
        RuleTokenizer.SplitCall(call) is (("hdr" or "cook") and var kind, { } name) && HttpNames.IsToken(name)
            ? table with { On = kind == "hdr" ? StickKey.Header : StickKey.Cookie, Name = name }
            : null;

    private static void RejectUnusedKeys(Section table, bool isAddressType)
    {
        if (isAddressType && table.FindOwn("type") is { } type)
            table.Reading.Fail(type, "must be string, or left out, for a learned key or a text");
        if (table.FindOwn("len") is { } length && !ReferenceConf.IsDefault(length))
            table.Reading.Fail(length, "does not apply to a learned key or a text, which always count in full; remove it");
    }

    private static StickSettings? AddCondition(StickSettings stick, string condition, ConfigScalar line, Section section)
    {
        if (new AclReader(section).ParseCondition(condition, line) is not { } when)
            return null;
        return RuleErrors.ParseOrReport(section.Reading, line, () =>
        {
            foreach (var leaf in when.Leaves)
                RuleReader.ValidateConditionScope(leaf, RuleKind.BackendRequest);
            return stick with { When = when, ReadsRequest = stick.ReadsRequest || !when.Leaves.All(IsOfConnection) };
        });
    }

    private static bool IsOfConnection(HttpCondition leaf) =>
        leaf is HttpCondition.Source or HttpCondition.Port or HttpCondition.ServersBelow or HttpCondition.Stopping or HttpCondition.Rate
            or HttpCondition.Connections;
}
