using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>
/// Gives a target a warning of its own if one of its sites has lost a server, and the server's alert does not tell it. Either that alert
/// is only for other sites, or it was sent for another reason before the server died. The key names the target, as in
/// <c>degraded team on server app:80</c>. So the warning has its own delay, silences and recovery, although the other alert may last for
/// weeks. Pure.
/// </summary>
internal static class DegradedSites
{
    private const string Group = "degraded ", BeforeCause = " on ", ServerGroup = "server ";

    public static bool IsKey(string key) => key.StartsWith(Group, StringComparison.Ordinal);

    /// <summary>The keys in <c>ha.alerts</c> make a target without a name.</summary>
    public static string KeyOf(AlertTarget target, string cause) => $"{Group}{target.ConfiguredName}".TrimEnd() + BeforeCause + cause;

    public static bool IsFor(string key, AlertTarget target) => WantsWarnings(target) && key == KeyOf(target, CauseOf(key));

    /// <summary>Returns the key of the server's finding, or any other key unchanged.</summary>
    public static string CauseOf(string key) =>
        IsKey(key) && key.Contains(BeforeCause + ServerGroup, StringComparison.Ordinal)
            ? key[(key.LastIndexOf(BeforeCause + ServerGroup, StringComparison.Ordinal) + BeforeCause.Length)..]
            : key;

    /// <summary>Returns the view with a cause for each such warning.</summary>
    /// <param name="status">From before <see cref="SiteCauses.Split"/>, which can take a site out of its server's finding.</param>
    public static AlertView AddCauses(
        AlertView view, StatusReport? status, IEnumerable<AlertTarget> targets, Dictionary<string, AlertEntry> entries)
    {
        // The failed requests of visitors do not mean that a server is lost.
        var findings = (status?.Findings ?? view.Causes)
            .Where(finding => finding is { Level: >= StatusLevel.Warning, Problem: not ProblemKind.OnlyErrors, IsUnconfirmed: false })
            .ToLookup(finding => finding.Key);
        var warnings = from cause in view.Causes
                       where cause.Key.StartsWith(ServerGroup, StringComparison.Ordinal)
                       from target in targets.Where(WantsWarnings).DistinctBy(each => each.ConfiguredName)
                       select FindWarning(target, cause, findings[cause.Key], entries);
        return view with { Causes = [.. view.Causes, .. warnings.OfType<Finding>()], OutcomeOf = FindOutcome };

        // The server may work for the target's sites, and still fail the checks of others. ServerOutcomes verifies that.
        Outcome FindOutcome(string key, IEnumerable<string> nodes, IEnumerable<string> unavailable, bool needsRequest)
        {
            var outcome = view.OutcomeOf(CauseOf(key), nodes, unavailable, needsRequest);
            return IsKey(key) && outcome == Outcome.Lasts ? Outcome.Recovered : outcome;
        }
    }

    private static bool WantsWarnings(AlertTarget target) => target.Filter.MinLevel == AlertLevel.Warning;

    private static IEnumerable<string> SelectOwn(AlertTarget target, IEnumerable<string> sites) =>
        target.Filter.Sites.IsEmpty ? sites : sites.Intersect(target.Filter.Sites);

    private static Finding? FindWarning(
        AlertTarget target, Finding cause, IEnumerable<Finding> findings, Dictionary<string, AlertEntry> entries)
    {
        var key = KeyOf(target, cause.Key);
        var open = entries.GetValueOrDefault(key) is { State: AlertState.Open } entry ? entry : null;
        var shared = entries.GetValueOrDefault(cause.Key);
        if (open is null && GetsSharedAlert(target, cause, shared))
            findings = findings.Where(finding => IsUntoldDeath(finding, cause, shared));

        // An open warning must not end because its site has gone down.
        var warnings = from finding in findings
                       let effects = from effect in finding.Effects
                                     let affected = effect.Impact == Impact.Degraded
                                         ? effect.Entries
                                         : effect.Entries.Intersect(open?.ListSites() ?? [])
                                     let own = SelectOwn(target, affected).ToList()
                                     where own.Count > 0
                                     select effect with { Impact = Impact.Degraded, Entries = [.. own] }
                       where effects.Any()
                       select finding with { Key = key, Level = StatusLevel.Warning, Effects = [.. effects], NeedsRequest = false };
        return warnings.FirstOrDefault();
    }

    private static bool GetsSharedAlert(AlertTarget target, Finding cause, AlertEntry? shared)
    {
        if (target.Filter.Sites.IsEmpty || cause.Unavailable.Intersect(target.Filter.Sites).Any())
            return true;
        if (shared is not { State: AlertState.Open })
            return cause.Level == StatusLevel.Warning;
        return shared.Targets.Except(shared.Released).Except(shared.Behind).Contains(target.Name);
    }

    // An open alert is sent again when its level changes, but not when its reason does.
    private static bool IsUntoldDeath(Finding finding, Finding cause, AlertEntry? shared) =>
        finding.Kind == FindingKinds.ServerDown && shared is { State: AlertState.Open }
        && shared.IsBad == (cause.Level == StatusLevel.Bad) && !shared.Text.Contains(finding.Cause, StringComparison.Ordinal);
}
