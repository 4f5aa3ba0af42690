using System.Globalization;
using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>
/// Reads the stalls that nodes report in <c>node show</c>. The kernel of a stalled node keeps replying to ARP, which no protocol can
/// prevent. Stalls happen occasionally on an overloaded machine. Not thread-safe.
/// </summary>
public sealed class NodeStallMonitor(IReadOnlyList<LabNode> nodes)
{
    private readonly Dictionary<string, long> _stallCounts = [];

    /// <summary>
    /// Returns the longest stall among the nodes that have stalled since the last call, or zero if none has. The value may be from an
    /// earlier stall, because a node reports only its all-time maximum.
    /// </summary>
    public TimeSpan PollWorstStall()
    {
        var longest = 0.0;
        foreach (var node in nodes)
        {
            if (node.ShowTable("node").FirstOrDefault(row => row["name"] == node.Name) is not { } own)
                continue;

            var count = long.Parse(own["lateWakeUps"], CultureInfo.InvariantCulture);
            if (_stallCounts.TryGetValue(node.Name, out var before) && count > before)
                longest = Math.Max(longest, double.Parse(own["worstLateMs"], CultureInfo.InvariantCulture));

            _stallCounts[node.Name] = count;
        }

        return TimeSpan.FromMilliseconds(longest);
    }
}
