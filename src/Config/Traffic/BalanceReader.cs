using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's server selection keys: <c>balance</c>, <c>stick</c> and <c>stick-table</c>.</summary>
internal static partial class BalanceReader
{
    private static readonly Dictionary<string, BalanceAlgorithm> Algorithms = new()
    {
        ["roundrobin"] = BalanceAlgorithm.RoundRobin,
        ["static-rr"] = BalanceAlgorithm.StaticRoundRobin,
        ["leastconn"] = BalanceAlgorithm.LeastConnections,
        ["least-busy"] = BalanceAlgorithm.LeastBusy,
        ["first"] = BalanceAlgorithm.First,
        ["random"] = BalanceAlgorithm.Random,
        ["source"] = BalanceAlgorithm.Source,
        ["uri"] = BalanceAlgorithm.Uri,
    };

    // HAProxy's table types. Here ip holds both IPv4 and IPv6 addresses.
    private static readonly Dictionary<string, bool> IsAddressType = new() { ["ip"] = true, ["string"] = false };

    /// <summary>Reads the algorithm. The header name is empty unless the algorithm is <see cref="BalanceAlgorithm.Header"/>.</summary>
    public static (BalanceAlgorithm Algorithm, string Header) Algorithm(Section section)
    {
        if (section.GetScalar("balance") is not { } word)
            return default;
        if (Algorithms.TryGetValue(word.Text, out var algorithm))
            return (algorithm, "");
        if (ReadParameter(section).Length > 0)
            return (BalanceAlgorithm.UrlParameter, "");
        if (HeaderOrCookiePattern().Match(word.Text) is { Success: true } call
            && call.Groups["what"].Value == "hdr"
            && HttpNames.IsToken(call.Groups["name"].Value))
        {
            return (BalanceAlgorithm.Header, call.Groups["name"].Value);
        }

        section.Reading.Fail(word, $"must be one of: {string.Join(", ", Algorithms.Keys)}, hdr(NAME), url_param(NAME)");
        return default;
    }

    public static bool IsParameter(string name) => ParameterPattern().IsMatch($"url_param({name})");

    /// <summary>Returns the name in <c>url_param(NAME)</c>; empty for another algorithm.</summary>
    public static string ReadParameter(Section section) =>
        section.Find("balance") is ConfigScalar word ? ParameterPattern().Match(word.Text).Groups["name"].Value : "";

    /// <summary>Returns null if the backend uses no stick table.</summary>
    public static StickSettings? ReadStickSettings(Section section)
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
        if (section.GetScalar("stick") is not { Text.Length: > 0 } words)
            return null;
        if (words.Text == "on src")
        {
            if (!isAddressType)
                section.Reading.Fail(words, "needs stick-table type = ip");
            return settings;
        }

        var call = words.Text.StartsWith("on ", StringComparison.Ordinal) ? HeaderOrCookiePattern().Match(words.Text[3..]) : Match.Empty;
        if (!call.Success || !HttpNames.IsToken(call.Groups["name"].Value))
        {
            section.Reading.Fail(words, "must be \"on src\", \"on hdr(NAME)\" or \"on cook(NAME)\"");
            return null;
        }

        if (isAddressType)
            section.Reading.Fail(words, "needs stick-table type = string");
        return settings with
        {
            On = call.Groups["what"].Value == "hdr" ? StickKey.Header : StickKey.Cookie,
            Name = call.Groups["name"].Value,
        };
    }

    [GeneratedRegex(@"^url[-_]param\((?<name>[!-~-[()&=#]]+)\)\z")]
    private static partial Regex ParameterPattern();

    [GeneratedRegex(@"^(?<what>hdr|cook)\((?<name>[^()]+)\)\z")]
    private static partial Regex HeaderOrCookiePattern();
}
