using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Validates that all referenced backends and tables of keys exist.</summary>
internal sealed class FrontendValidator(ConfigValidationContext context)
{
    public void Validate()
    {
        foreach (var frontend in context.Services.Frontends)
        {
            if (frontend.Http is null || frontend.Backend.Length > 0)
                context.MustBeBackend($"ha.frontends.{frontend.Name}.backend", frontend.Backend);
            foreach (var rule in frontend.ServerNames)
                context.MustBeBackend($"ha.frontends.{frontend.Name}.server-names", rule.Backend);
        }

        foreach (var (path, backend) in BackendReferences.BackendsOf(context.Services))
            context.MustBeBackend(path, backend);
        ValidateTrackedTables();
    }

    // A misspelled table would silently turn a guard off.
    private void ValidateTrackedTables()
    {
        var frontends = context.Services.Frontends.Select(each => (Path: $"ha.frontends.{each.Name}", Http: (HttpRuleSettings?)each.Http));
        var backends = context.Services.Backends.Select(each => (Path: $"ha.backends.{each.Name}", Http: (HttpRuleSettings?)each.Http));
        var rules = frontends.Concat(backends)
            .SelectMany(owner => owner.Http?.Rules.Concat(owner.Http.ResponseRules) ?? [], (owner, rule) => (owner.Path, Rule: rule))
            .ToList();
        var tables = rules.Select(each => each.Rule.Action.Counter).Where(each => each is { HasHashes: true })
            .Select(counter => counter!.Table).ToHashSet();
        foreach (var (path, rule) in rules)
        {
            foreach (var test in rule.When?.Leaves.OfType<HttpCondition.TrackedRate>().Where(test => !tables.Contains(test.Table)) ?? [])
                context.Fail($"{path}.rules", $"tracked-rate({test.Table})", $"needs a rule \"track {test.Table} PERIOD KEY\"");
        }
    }
}
