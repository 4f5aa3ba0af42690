using System.Globalization;
using HaActors.Net.Model;

namespace HaActors.Net.Health;

/// <summary>
/// The accumulated state reported by a server's agent. Each keyword changes one part and leaves the rest (HAProxy configuration manual,
/// <c>agent-check</c>).
/// </summary>
/// <param name="IsDown">The agent reported down, failed or stopped, and has not reported up since.</param>
/// <param name="Weight">Percent of the configured weight, 0-25600.</param>
/// <param name="MaxConnections">Overrides the configured limit; null if the agent has not set one.</param>
/// <param name="Reason">The keyword that marked the server down, with its description; empty if it is not down.</param>
public sealed record AgentState(bool IsDown, int Weight, int? MaxConnections, AdminState Admin, string Reason)
{
    // HAProxy's maximum weight of 256, as a percentage of a configured weight of 1.
    private const int MaxWeightPercent = 25_600;

    /// <summary>The state before the first reply.</summary>
    public static AgentState Initial { get; } = new(false, 100, null, AdminState.Ready, "");

    /// <summary>
    /// Applies one reply line. Keywords are separated by spaces or commas, and text after '#' is a reason. Unknown keywords are ignored.
    /// </summary>
    public AgentState ApplyReply(string line)
    {
        var halves = line.Split('#', 2);
        var reason = halves.Length > 1 ? halves[1].Trim() : "";
        var state = this;
        foreach (var keyword in halves[0].ToLowerInvariant().Split([' ', '\t', ',', '\r'], StringSplitOptions.RemoveEmptyEntries))
        {
            state = keyword switch
            {
                "up" => state with { IsDown = false, Reason = "" },
                "down" or "failed" or "stopped" =>
                    state with { IsDown = true, Reason = reason.Length == 0 ? keyword : $"{keyword}: {reason}" },
                "ready" => state with { Admin = AdminState.Ready },
                "drain" => state with { Admin = AdminState.Drain },
                "maint" => state with { Admin = AdminState.Maint },
                _ when keyword.EndsWith('%') && TryParseNumber(keyword[..^1], out var percent) =>
                    state with { Weight = Math.Min(percent, MaxWeightPercent) },
                _ when keyword.StartsWith("maxconn:", StringComparison.Ordinal) && TryParseNumber(keyword[8..], out var max) =>
                    state with { MaxConnections = max },
                _ => state,
            };
        }

        return state;
    }

    /// <summary>Scales a configured weight (1-256) by the agent's percentage, rounded up and capped at 256.</summary>
    public int ScaleWeight(int configured) => (int)Math.Min(256, ((long)configured * Weight + 99) / 100);

    private static bool TryParseNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
