using HaActors.Net.Model;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>A map file, and how a rule searches it.</summary>
internal readonly record struct MapUse(string File, HttpMatch Match);

/// <summary>Reads the maps and downloaded lists that rules name, so that a <see cref="Net.Files.FileSnapshot"/> records them.</summary>
internal static class RuleMaps
{
    /// <param name="found">Receives each use of a map.</param>
    public static void Read(FrontendSettings frontend, List<MapUse>? found = null)
    {
        Read([.. frontend.ConnectionRules, .. frontend.Http?.Rules ?? [], .. frontend.Http?.ResponseRules ?? []], found);
        Read(frontend.Login?.Script is { } script ? [script] : [], found);
        foreach (var condition in frontend.Limits.Select(limit => limit.When).Append(frontend.Http?.MonitorFail))
            Read(condition, found);
        foreach (var limit in frontend.Limits.Where(limit => limit.Key.On == StickKey.Text))
            Add(TextFormat.Parse(limit.Key.Name).Converters, found);
        foreach (var value in LogFormat.FromSetting(frontend.LogFormat, isHttp: true).Values)
            Add(TextFormat.Parse(value).Converters, found);
    }

    /// <summary>Reads the maps of a backend.</summary>
    public static void Read(HttpPoolSettings http, StickSettings? stick, List<MapUse>? found = null)
    {
        Read([.. http.Rules, .. http.ResponseRules], found);
        foreach (var list in (http.Route?.Denied ?? []).Append(http.Route?.Allowed).Where(list => list?.Downloads.IsEmpty == false))
            Read(list!.ToCondition(), found);
        Read(http.Route?.WaitingRoom?.Admitted, found);
        foreach (var field in http.Route?.LogFields ?? [])
            Add(TextFormat.Parse(field.Template).Converters, found);
        if (stick is { On: StickKey.Text })
            Add(TextFormat.Parse(stick.Name).Converters, found);
        Read(stick?.When, found);
    }

    // Parsing a text reads its maps.
    private static void Read(HttpRule[] rules, List<MapUse>? found)
    {
        foreach (var rule in rules)
        {
            Add(((IRuleAction)rule.Action).ParseText().Converters, found);
            Read(rule.When, found);
            DownloadedCondition.ReadFiles(rule.Action.Script?.ListDownloads() ?? []);
        }
    }

    private static void Read(HttpCondition? condition, List<MapUse>? found)
    {
        DownloadedCondition.ReadFiles(condition);
        foreach (var leaf in condition?.Leaves ?? [])
        {
            if (leaf is HttpCondition.Text { Converters.Length: > 0 } text)
                Add(TextFormat.SplitAtCommas(text.Converters).ConvertAll(TextConverter.Parse), found);
            else if (leaf is HttpCondition.Percent percent)
                Add(TextFormat.Parse(percent.Key).Converters, found);
            else if (leaf is HttpCondition.FirstRequest request)
                Read(request.Test, found);
        }
    }

    private static void Add(IEnumerable<TextConverter> converters, List<MapUse>? found) =>
        found?.AddRange(converters.Select(converter => converter.Use).OfType<MapUse>());
}
