using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where a node selects and weights servers differently from HAProxy.</summary>
internal static class BalancingDifferences
{
    public static void Report(HaproxySection section, bool exposesWeights, ImportWarnings warnings)
    {
        if (!section.HasServers)
            return;
        var redispatch = section.FindLast("option", "redispatch");
        if (!HasOption(section, "weight") && (exposesWeights || HasOption(section, "agent-check")))
        {
            warnings.AddDifference(section.Head,
                "servers have weight 100, not 1. Set weight = 1 if scripts or agents read or set weights.");
        }

        if (redispatch is not null && BalanceImport.IsHash(section) && section.FindLast("hash-type")?[1] != "consistent")
        {
            warnings.AddDifference(redispatch,
                "the last retry goes to another server. HAProxy's map-based hash selects the failed server again until it is marked "
                + "down.");
        }

        if (redispatch is null && HasOption(section, "maxconn") && (section.FindLast("cookie") ?? section.FindLast("stick")) is { } sticky)
        {
            warnings.AddDifference(sticky,
                "queued clients move to another server when theirs goes down, even without option redispatch.");
        }

        if (section.IsHttp && section.FindLast("stick") is { } stick && stick[2] != "dst")
        {
            warnings.AddDifference(stick,
                "a new client sticks to its server before the first response. HAProxy balances its requests until then.");
        }
    }

    private static bool HasOption(HaproxySection section, string option) =>
        section.Lines.Any(line => line.Keyword is "server" or "server-template" or "default-server" && line.Words.Contains(option));
}
