using System.Collections.Immutable;
using HaActors.Actors.Admin.Haproxy;
using Line = System.Collections.Immutable.ImmutableArray<string>;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// The servers that were drained through this node's socket. A playbook drains a server on every node, waits on each for the status DRAIN
/// without sessions, and then disables it. The first node to finish disables it on all nodes, so the others would wait in vain. Their
/// status therefore names both states until their scripts have had time to see the end of the sessions. Thread-safe.
/// </summary>
internal sealed class AwaitedDrains(TimeProvider time)
{
    public const string Status = "MAINT (after DRAIN)";

    /// <summary>Several times the interval at which Ansible polls by default.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    // For each server, when it was first shown in maintenance and without sessions.
    private readonly Dictionary<(string Backend, string Server), long?> _idleSince = [];

    public void OnStateSet(string backend, string server, string state)
    {
        lock (_idleSince)
        {
            if (state == "drain")
                _idleSince[(backend, server)] = null;
            else
                _idleSince.Remove((backend, server));
        }
    }

    /// <param name="lines">All lines of the statistics.</param>
    public ImmutableArray<Line> Mark(ImmutableArray<Line> lines)
    {
        lock (_idleSince)
        {
            if (_idleSince.Count == 0)
                return lines;
            foreach (var removed in _idleSince.Keys.Except(lines.Select(NameOf)).ToList())
                _idleSince.Remove(removed);
            return [.. lines.Select(line => IsAwaited(line) ? line.SetItem(HaproxyColumns.IndexOf("status"), Status) : line)];
        }
    }

    private static (string Backend, string Server) NameOf(Line line) => (line.GetValue("pxname"), line.GetValue("svname"));

    private bool IsAwaited(Line line)
    {
        if (line.GetValue("status") != "MAINT" || !_idleSince.TryGetValue(NameOf(line), out var since))
            return false;
        if (since is null && line.GetValue("scur") == "0")
            _idleSince[NameOf(line)] = time.GetTimestamp();
        if (since is null || time.GetElapsedTime(since.Value) < Grace)
            return true;
        _idleSince.Remove(NameOf(line));
        return false;
    }
}
