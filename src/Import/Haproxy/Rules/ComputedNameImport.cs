using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Proxy.Actions;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Translates the name of a <c>use_backend</c> that is derived from the request.</summary>
/// <param name="backends">The backends in the file, by name.</param>
internal sealed class ComputedNameImport(HaproxySection frontend, FrontendFacts facts, IReadOnlyDictionary<string, HaproxySection> backends)
{
    /// <summary>Returns null if a node could select another backend than HAProxy.</summary>
    public string? TryTranslate(string name, Statement line)
    {
        var samples = name.Split("%[").Skip(1).Select(part => Sample.Parse(part[..Math.Max(part.LastIndexOf(']'), 0)])).ToList();
        // Conditions read these two as HAProxy does, unlike variables.
        if (samples is [{ Fetch.Name: "cook" or "url_param" }] || !samples.TrueForAll(sample => IsExact(sample, line)))
            return null;
        if (new FormatImport(frontend, facts, "", isResponse: false).TranslateFormat(name) is not { } text
            || !text.Contains("%[", StringComparison.Ordinal))
        {
            return null;
        }

        var action = new ComputedBackendAction(text);
        var matching = backends.Values.Where(backend => action.MayYield(backend.Name)).ToList();
        return matching.Exists(backend => backend.IsHttp) && matching.TrueForAll(IsPlain) ? text : null;
    }

    /// <summary>False if the sample has no equivalent, or depends on a rule that is not imported.</summary>
    private bool IsExact(Sample? sample, Statement line) => sample is not null
        && new AclCriterionImport(facts, "", isResponse: false).Read("", [$"{sample}", "-m", "str", "name"], line).IsExact;

    /// <summary>False for a backend that the import generates, renames or splits. A client must not be able to name its parts.</summary>
    private bool IsPlain(HaproxySection backend) =>
        backend is { GeneratedFrom: null, IsStatistics: false, Stats: null } && !backend.LinesOf("use-server").Any()
        && (facts.BackendName(backend.Name) ?? backend.Name) == backend.Name;
}
