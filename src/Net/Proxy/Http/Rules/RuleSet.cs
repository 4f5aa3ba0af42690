using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>The rules of a frontend or a backend for one kind of message, compiled once per settings for each loop. Evaluating them allocates nothing.</summary>
/// <param name="seesChanges">Conditions and texts see what rules have made of the message so far, those of this set and of others before it; otherwise
/// the message as it came.</param>
internal sealed class RuleSet(ImmutableArray<HttpRule> rules, EventLoop loop, bool seesChanges)
{
    private readonly CompiledRule[] _rules = [.. rules.Select(rule => new CompiledRule(rule, loop))];

    public bool IsEmpty => _rules.Length == 0;

    /// <summary>What its conditions and texts are to look at.</summary>
    public MessageChanges? Seen(MessageChanges changes) => seesChanges ? changes : null;

    /// <summary>Applies the rules to a message: marks its fields as dropped, and gathers the rest in the changes.</summary>
    /// <param name="backend">That a rule chooses; stays as it is if none does.</param>
    /// <returns>The rule that answers in place of a server; null: none.</returns>
    public CompiledRule? Apply(MessageChanges changes, scoped in MessageView message, ref LoopBackend? backend)
    {
        var isAllowed = false;
        foreach (var rule in _rules)
        {
            if ((isAllowed && rule.Backend is null) || (rule.When is not null && !rule.When.Holds(message)))
                continue;
            switch (rule.Action)
            {
                case HttpAction.UseBackend:
                    backend ??= rule.Backend;
                    break;
                case HttpAction.Allow:
                    isAllowed = true;
                    break;
                case HttpAction.Track:
                    var source = message.Source;
                    rule.Rates!.Count(source.AddressBytes, message.Now);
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
                // Second, so that the groups keep escapes such as %2F wherever the pattern matches without decoding.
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
