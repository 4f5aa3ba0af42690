using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's <c>balance</c>.</summary>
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
        ["user"] = BalanceAlgorithm.User,
    };

    /// <summary>Reads the algorithm. The header name is empty unless the algorithm is <see cref="BalanceAlgorithm.Header"/>.</summary>
    public static (BalanceAlgorithm Algorithm, string Header) Algorithm(Section section)
    {
        if (section.GetScalar("balance") is not { } word)
            return default;
        if (Algorithms.TryGetValue(word.Text, out var algorithm))
            return (algorithm, "");
        if (ReadParameter(section).Length > 0)
            return (BalanceAlgorithm.UrlParameter, "");
        if (HeaderPattern().Match(word.Text) is { Success: true } call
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

    [GeneratedRegex(@"^url[-_]param\((?<name>[!-~-[()&=#]]+)\)\z")]
    private static partial Regex ParameterPattern();

    [GeneratedRegex(@"^hdr\((?<name>[^()]+)\)\z")]
    private static partial Regex HeaderPattern();
}
