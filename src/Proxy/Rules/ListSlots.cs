using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The conditions of one loop that read list files, and what has replaced them at run time. A replacement is compiled on the caller's
/// thread and published through a <see cref="ListSwitch"/>, so the loop never waits.
/// </summary>
internal sealed class ListSlots
{
    private readonly SlotTable<Slot> _slots = new();
    private volatile bool _hasChangedHosts;

    /// <summary>True while <see cref="CompiledCondition.RequiredHosts"/> of some condition may be out of date.</summary>
    public bool HasChangedHosts => _hasChangedHosts;

    /// <summary>Returns a condition that is the compiled one until its lists change.</summary>
    public CompiledCondition Watch(HttpCondition condition, CompiledCondition compiled)
    {
        var slot = _slots.Get(condition.Origin!.Key);
        // An empty list requires one of no hosts, whatever it tests.
        var hosts = condition is HttpCondition.Any { Parts.IsEmpty: true } ? null : compiled.RequiredHosts;
        slot.RequiresHosts |= hosts is not null;
        _hasChangedHosts |= slot is { RequiresHosts: true, Next: not null };
        return new WatchedCondition(slot, compiled, requiresHosts: hosts is not null);
    }

    /// <param name="networks">The set that all loops share, if the change has addresses.</param>
    public void Change(ConditionChange change, NetworkSet? networks, RuleEnvironment environment, ListSwitch at)
    {
        var slot = _slots.Hold(change.Key);
        var earlier = change.IsWhole ? [] : slot.Next ?? [];
        var parts = earlier.ExceptBy(change.Parts.Select(part => part.Id), part => part.Id).ToList();
        foreach (var part in change.Parts.Where(part => part.Test is not null))
            parts.Add(new Part(part.Id, CompiledCondition.Compile(part.Test!, environment)));
        if (change is { IsWhole: true, Addresses.Template: var template })
        {
            CompiledCondition test = template is HttpCondition.Text text
                ? new TextCondition(text, environment.ConditionBuffer, networks)
                : new SourceCondition(networks!);
            parts.Add(new Part("addresses", test));
        }

        _hasChangedHosts |= slot.RequiresHosts;
        slot.Set([.. parts], at);
    }

    /// <summary>Gives all other conditions their configured values again.</summary>
    public void Retain(IEnumerable<string> keys, ListSwitch at) => _slots.Retain(keys).ForEach(slot => slot.Set(null, at));

    /// <summary>Call it when the switch of <see cref="Retain"/> has ended.</summary>
    public void ReviewHosts() => _hasChangedHosts = _slots.Held.Any(slot => slot.RequiresHosts);

    private sealed record Part(string Id, CompiledCondition Test);

    private sealed class Slot : ListSwitch.Slot<Part[]>
    {
        public bool RequiresHosts { get; set; }
    }

    private sealed class WatchedCondition(Slot slot, CompiledCondition configured, bool requiresHosts) : CompiledCondition
    {
        public override IEnumerable<byte[]>? RequiredHosts => requiresHosts ? configured.RequiredHosts : null;

        public override bool Evaluate(in MessageView message)
        {
            if (slot.Value is not { } parts)
                return configured.Evaluate(message);
            foreach (var part in parts)
            {
                if (part.Test.Evaluate(message))
                    return true;
            }

            return false;
        }
    }

    private sealed class SourceCondition(NetworkSet networks) : CompiledCondition
    {
        public override bool Evaluate(in MessageView message)
        {
            var source = message.Source;
            return networks.Contains(source.AddressBytes);
        }
    }
}
