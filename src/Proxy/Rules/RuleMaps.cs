using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>Reads the maps that rules name, so that a <see cref="Net.Files.FileSnapshot"/> records them.</summary>
internal static class RuleMaps
{
    public static void Read(FrontendSettings frontend)
    {
        Read([.. frontend.ConnectionRules, .. frontend.Http?.Rules ?? [], .. frontend.Http?.ResponseRules ?? []]);
        foreach (var condition in frontend.Limits.Select(limit => limit.When).Append(frontend.Http?.MonitorFail))
            Read(condition);
    }

    // Parsing a text reads its maps.
    public static void Read(HttpRule[] rules)
    {
        foreach (var rule in rules)
        {
            CompiledRule.ParseText(rule.Action);
            Read(rule.When);
        }
    }

    private static void Read(HttpCondition? condition)
    {
        foreach (var leaf in condition?.Leaves ?? [])
        {
            if (leaf is HttpCondition.Text { Converters.Length: > 0 } text)
                TextFormat.SplitAtCommas(text.Converters).ForEach(call => TextConverter.Parse(call));
            else if (leaf is HttpCondition.Percent percent)
                TextFormat.Parse(percent.Key);
            else if (leaf is HttpCondition.FirstRequest request)
                Read(request.Test);
        }
    }
}
