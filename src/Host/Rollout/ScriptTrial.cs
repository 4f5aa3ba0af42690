using HaActors.Host.Revisions;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Rollout;

/// <summary>Judges the scripts that a rollout adds or changes on this node. Their errors stop it, and their refusals do not.</summary>
/// <param name="before">The counters before the change. A rollback would not repair a script that fails already.</param>
internal sealed class ScriptTrial(NodeConfiguration next, IReadOnlyList<ScriptCounters> before)
{
    private readonly HashSet<string> _watched =
    [
        .. from entry in next.Scripts
           where !before.Any(old => old.Script == entry.Script.Name && (old.Version == entry.Script.Version || IsBroken(old)))
           select entry.Script.Version,
    ];

    /// <summary>Runs the examples of the scripts that differ. The caller has not activated them.</summary>
    /// <exception cref="RevisionException">An example fails, or a script cannot be loaded.</exception>
    public static async Task RunExamplesAsync(IRolloutNode node, NodeConfiguration current, NodeConfiguration next)
    {
        var comparer = new SettingsComparer();
        var changed = next.Scripts.RemoveAll(entry => current.Scripts.Any(
            old => old.Script.Version == entry.Script.Version && comparer.AreEqual(old.Examples, entry.Examples)));
        var results = changed.IsEmpty ? [] : await node.TestScriptsAsync(changed);
        RevisionException.ThrowIfAny(results.Where(each => !each.HasPassed).Select(each => PrintableText.From(each.DescribeFailure())));
    }

    /// <summary>Describes the errors that stop the rollout. Null if there are none.</summary>
    public string? FindFailure(IEnumerable<ScriptCounters> now)
    {
        var failures = from script in now
                       where _watched.Contains(script.Version) && IsBroken(script)
                       select $"script {script.Script} ({PrintableText.From(script.Failure!.Message)})";
        return string.Join(", ", failures) is [_, ..] text ? text : null;
    }

    // One client must not be able to stop a change, unless nothing else shows that the script works.
    private static bool IsBroken(ScriptCounters script) => script.Failure is { HasSeveralClients: true } or { NeverSucceeds: true };
}
