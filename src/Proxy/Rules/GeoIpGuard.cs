using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>Makes a rule that decides about access fail closed for the clients that reach a lookup without a table.</summary>
/// <param name="ofText">The tables that the rule's action reads.</param>
/// <param name="refusal">Takes the rule's place.</param>
internal sealed class GeoIpGuard(GeoIpLookup lookup, GeoIpKinds ofText, CompiledRule refusal)
{
    public CompiledRule Refusal => refusal;

    /// <summary>Call it before the rule's condition is evaluated.</summary>
    public void Begin() => lookup.HasMissed = false;

    /// <param name="matches">The result of the condition.</param>
    public bool Refuses(bool matches) => lookup.HasMissed || (matches && lookup.Lacks(ofText));
}
