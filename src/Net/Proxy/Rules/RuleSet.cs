using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Core;

namespace HaActors.Net.Proxy.Rules;

/// <summary>
/// The request or response rules of a frontend or backend, compiled for each loop when the settings change. Evaluation allocates nothing.
/// </summary>
internal sealed class RuleSet
{
    private readonly CompiledRule[] _rules;
    private readonly HostIndex _index;
    private readonly bool _seesChanges;

    /// <param name="seesChanges">
    /// True if conditions and templates see the changes of earlier rules, including those of earlier sets. False if they see the message as
    /// received.
    /// </param>
    public RuleSet(ImmutableArray<HttpRule> rules, EventLoop loop, bool seesChanges)
    {
        _rules = [.. rules.Select(rule => new CompiledRule(rule, loop))];
        _index = new HostIndex(_rules.Select(rule => rule.When));
        _seesChanges = seesChanges;
    }

    public bool IsEmpty => _rules.Length == 0;

    /// <summary>Returns the changes that conditions and templates may see, or null.</summary>
    public MessageChanges? VisibleChanges(MessageChanges changes) => _seesChanges ? changes : null;

    /// <summary>
    /// Applies the rules to a message. Removed fields are marked as dropped; all other edits are collected in the changes.
    /// </summary>
    /// <param name="backend">Set if a rule selects a backend, otherwise unchanged.</param>
    /// <param name="trace">Makes this a dry run without side effects, and receives each rule that applies.</param>
    /// <returns>The rule that responds in place of a server or must wait for an authentication result, or null.</returns>
    public CompiledRule? Apply(
        MessageChanges changes, scoped in MessageView message, ref LoopBackend? backend, Action<HttpRule>? trace = null)
    {
        var isAllowed = false;
        for (var i = _index.FindNextRule(0, message); i < _rules.Length; i = _index.FindNextRule(i + 1, message))
        {
            var rule = _rules[i];
            if ((isAllowed && rule.Backend is null) || (rule.When is not null && !rule.When.Evaluate(message)))
                continue;
            trace?.Invoke(rule.Source);
            switch (rule.Action)
            {
                case HttpAction.Track or HttpAction.BasicAuth or HttpAction.ForwardAuth when trace is not null:
                    break;
                case HttpAction.UseBackend:
                    backend ??= rule.Backend;
                    break;
                case HttpAction.Allow:
                    isAllowed = true;
                    break;
                case HttpAction.BasicAuth or HttpAction.ForwardAuth:
                    if (!message.Transaction.BeginAuthentication().TryAuthenticate(rule, message, changes))
                        return rule;
                    break;
                case HttpAction.Track track:
                    // The rules run a second time once an authentication result has arrived, but a tracking rule must count the request
                    // only once.
                    if (++changes.Tracks <= message.Transaction.Authentication?.CountedTracks)
                        break;
                    var source = message.Source;
                    rule.Rates!.Count(source.AddressBytes, message.Now);
                    if (track.CountsAsConnection)
                        message.Session.TrackRequest(rule.ConnectionCounts!);
                    break;
                case HttpAction.SetVariable:
                    changes.SetVariable(rule, message);
                    break;
                case HttpAction.SetHeader:
                    changes.Set(rule, message);
                    break;
                case HttpAction.AddHeader:
                    changes.Add(rule, message);
                    break;
                case HttpAction.ReplaceHeader:
                    changes.Replace(rule, message);
                    break;
                case HttpAction.DeleteHeader:
                    changes.Delete(rule, message);
                    break;
                case HttpAction.SetPath:
                case HttpAction.ReplacePath when rule.Pattern!.Match(message.Path):
                    changes.SetPath(rule, message, message.Path);
                    break;
                // Try the normalized path only after the original one, so that capture groups keep escapes such as %2F if the original path
                // matches.
                case HttpAction.ReplacePath when message.Normalized.Differs && rule.Pattern!.Match(message.NormalizedPath):
                    changes.SetPath(rule, message, message.NormalizedPath);
                    break;
                case HttpAction.ReplacePath:
                    break;
                default:
                    return rule;
            }
        }

        return null;
    }
}
