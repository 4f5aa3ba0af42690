using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>
/// Finds the frontends that a node's expired and missing certificates keep from serving. One dead domain among several sites does not.
/// A node with more problems than its report can list evaluates them itself, and reports the frontends instead.
/// </summary>
internal sealed class CertificateFaults(IEnumerable<StatusMessages.ReportedProblem> problems)
{
    private readonly Dictionary<string, bool> _hasUsable = [];
    private readonly Dictionary<string, HashSet<string>> _requiredIds = [];

    // The ids of missing certificates, and the keys of expired ones.
    private HashSet<string> Unusable => field ??= [.. problems.Where(IsUnusable).Select(problem => problem.Subject.Split(' ')[0])];

    /// <summary>The subject that stands for the omitted problems that affect a frontend.</summary>
    public static string SubjectOf(FrontendSettings frontend) => $"frontend {frontend.Name}";

    public bool Affects(StatusMessages.ReportedProblem problem, FrontendSettings frontend)
    {
        if (!IsUnusable(problem))
            return false;
        var subject = problem.Subject;
        if (subject == SubjectOf(frontend))
            return true;
        if (problem.Kind == ProblemKind.Certificate)
        {
            return subject.StartsWith(KeyPrefixOf(frontend), StringComparison.Ordinal)
                && !subject.Contains(".tls.client-auth ", StringComparison.Ordinal)
                && !(subject.Contains(".tls.acme-certificates.", StringComparison.Ordinal) && HasUsableCertificate(frontend));
        }

        return ListRequiredIds(frontend).Contains(subject);
    }

    private static bool IsUnusable(StatusMessages.ReportedProblem problem) =>
        problem is { Kind: ProblemKind.Certificate } or { Kind: ProblemKind.Acme, IsBad: true };

    private static string KeyPrefixOf(FrontendSettings frontend) => $"ha.frontends.{frontend.Name}.tls.";

    private HashSet<string> ListRequiredIds(FrontendSettings frontend)
    {
        if (_requiredIds.TryGetValue(frontend.Name, out var known))
            return known;
        var required = (frontend.Tls?.Acme ?? []).Where(acme => acme.ConfigKey == "acme" || !HasUsableCertificate(frontend));
        return _requiredIds[frontend.Name] = [.. required.Select(acme => acme.Id)];
    }

    private bool HasUsableCertificate(FrontendSettings frontend)
    {
        if (_hasUsable.TryGetValue(frontend.Name, out var known))
            return known;
        return _hasUsable[frontend.Name] = (frontend.Tls?.Certificates ?? []).Any(each => each.Acme is not { } acme || IsUsable(acme));

        bool IsUsable(AcmeSettings acme) => !Unusable.Contains(acme.Id) && !Unusable.Contains(KeyPrefixOf(frontend) + acme.ConfigKey);
    }
}
