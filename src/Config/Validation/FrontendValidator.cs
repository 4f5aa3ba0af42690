namespace HaActors.Config.Validation;

/// <summary>Validates that all referenced backends exist.</summary>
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
    }
}
