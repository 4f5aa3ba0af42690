using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>The actions without which clients and servers still work. Any other dropped action blocks the switch.</summary>
internal static class HarmlessActions
{
    // Monitoring agents derive the time in the queue from these.
    private static readonly string[] TimingHeaders = ["x-request-start", "x-queue-start"];

    public static bool Contain(ImmutableArray<string> action, HaproxySection section, ImportedVariables variables) => action switch
    {
        ["set-tos" or "set-fc-tos" or "set-bc-tos" or "set-priority-class" or "set-priority-offset" or "set-retries", ..] => true,
        // Only idempotent requests are ever sent again, and a condition on the body blocks by itself.
        ["disable-l7-retry" or "wait-for-body", ..] => true,
        ["del-header", var name, ..] when IsHost(name) =>
            section.LinesOf("http-request").Any(line => line[1] is "add-header" or "set-header" && IsHost(line[2])),
        // This rule forbids tunnels.
        ["del-header", var name, ..] when name.Equals("Upgrade", StringComparison.OrdinalIgnoreCase) => false,
        ["set-header" or "add-header" or "del-header", var name, ..] =>
            HttpNames.IsFramingHeader(name) || TimingHeaders.Contains(name, StringComparer.OrdinalIgnoreCase),
        [var word, ..] when word.Split('(')[0] is "set-var" or "set-var-fmt" or "unset-var" =>
            !variables.IsRead(ImportedVariables.NameOf(word)),
        _ => false,
    };

    /// <summary>True for a line such as <c>rspidel ^Server</c>, which was the way to delete one header in HAProxy 1.x.</summary>
    public static bool MeansOneHeader(Statement line) =>
        line.SourceWords[0] != line.Keyword && line.Words is [_, "del-header", [.., not '-'], ..];

    private static bool IsHost(string name) => name.Equals("Host", StringComparison.OrdinalIgnoreCase);
}
