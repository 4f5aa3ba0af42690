using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>Records the decisions about a hypothetical request, and what it would have added to the shared counters.</summary>
internal sealed class RouteTrace
{
    private readonly Dictionary<object, int> _counts = [];

    public List<(string Step, string Text)> Steps { get; } = [];

    public void Add(string step, string text) => Steps.Add((step, text));

    public void AddRule(HttpRule rule, bool hasBackend) => Add("rule", rule.Description + rule.Action switch
    {
        { IsLogin: true } => " (assuming a valid login)",
        var action when hasBackend && action.Has(ActionTraits.SelectsBackend) => " (no effect: the backend is already selected)",
        _ => "",
    });

    /// <summary>Counts the request in place of a table.</summary>
    public void Count(object table) => _counts[table] = CountIn(table) + 1;

    public int CountIn(object table) => _counts.GetValueOrDefault(table);
}
