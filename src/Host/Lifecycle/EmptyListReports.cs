using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the empty files that make a site or frontend refuse its clients, and those that the start has left out.</summary>
internal static class EmptyListReports
{
    private const int MaxListed = 2;

    /// <param name="filled">The files whose lists a script has changed through the socket.</param>
    public static void Update(ConfigResult running, IReadOnlyList<string> filled, NodeProblems problems)
    {
        const string Emptied = "emptied";
        if (EmptiedFiles.DescribeKept(running) is { } kept)
            problems.Raise(ProblemKind.EmptyList, Emptied, kept);
        else
            problems.Clear(ProblemKind.EmptyList, Emptied);

        var empty = running.EntryCounts.Where(file => file.Value == 0).Select(file => running.OriginalOf(file.Key)).Except(filled).ToList();
        var kinds = empty.Count > 0 ? FileKinds.Of(running) : [];
        var files = empty.FindAll(file => kinds.GetValueOrDefault(file).GrantsAccess());
        if (files.Count == 0 || NameList.Format(ListClosed(running.Settings!.Services), MaxListed) is not { Length: > 0 } closed)
        {
            problems.Clear(ProblemKind.EmptyList, "");
            return;
        }

        var text = $"The clients of {closed} are refused, because {NameList.Format(files, MaxListed)} is empty. "
            + "Fill the file and run haactors reload.";
        problems.Raise(ProblemKind.EmptyList, "", text);
    }

    private static IEnumerable<string> ListClosed(NodeConfiguration settings) =>
    [
        .. from backend in settings.Backends
           where backend.Http.Route is { Allowed.IsEmpty: true } or { Users.Hashes.Count: 0 } || IsClosed(backend.Http.Rules)
           select backend.Site ?? $"backend {backend.Name}",
        .. from frontend in settings.Frontends
           where IsClosed(frontend.ConnectionRules) || IsClosed(frontend.Http?.Rules ?? [])
           select $"frontend {frontend.Name}",
    ];

    private static bool IsClosed(IReadOnlyList<HttpRule> rules)
    {
        var hasEmptyException = false;
        foreach (var rule in rules)
        {
            if (rule.Action.AdmitsNobody)
                return true;
            if (rule.Action.Has(ActionTraits.Blocks) && rule.Action.Script is null
                && (rule.When is null ? hasEmptyException : ExemptsNobody(rule.When)))
            {
                return true;
            }

            if (!rule.Action.Has(ActionTraits.Exempts))
                continue;
            if (!MatchesNobody(rule.When))
                return false;
            hasEmptyException = true;
        }

        return false;
    }

    private static bool ExemptsNobody(HttpCondition refusal) => refusal switch
    {
        HttpCondition.Not exception => MatchesNobody(exception.Part),
        HttpCondition.All all => all.Parts.Any(ExemptsNobody) && all.Parts.OfType<HttpCondition.Not>().All(ExemptsNobody),
        HttpCondition.Any any => any.Parts.Any(ExemptsNobody),
        _ => false,
    };

    private static bool MatchesNobody(HttpCondition? condition) => condition switch
    {
        HttpCondition.Source { Networks.IsEmpty: true } => true,
        HttpCondition.Text { Values.IsEmpty: true, Match: not HttpMatch.Present } => true,
        HttpCondition.All all => all.Parts.Any(MatchesNobody),
        HttpCondition.Any any => any.Parts.All(MatchesNobody),
        _ => false,
    };
}
