using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>What one status says about the sites, services and frontends of one incident. Pure.</summary>
internal sealed class OutageEvidence
{
    private const int MaxCauseLength = 200;

    private readonly StatusReport _status;
    private readonly string _key;

    /// <param name="cause">Null if the incident's finding has gone.</param>
    public OutageEvidence(StatusReport status, string key, Finding? cause)
    {
        (_status, _key) = (status, key);
        HasFinding = cause is not null;
        var findings = status.Findings.Where(finding => finding.Key == key).ToLookup(IsMeasured);
        var names = cause?.Level == StatusLevel.Bad ? cause.Unavailable : cause?.Affected;
        Measured = cause?.Level == StatusLevel.Bad ? [.. findings[true].SelectMany(finding => finding.Unavailable)] : [];
        Measured.ExceptWith(findings[false].SelectMany(finding => finding.Unavailable));
        Checked = [.. (names ?? []).Except(Measured)];
        Downtimes = status.Observations.Service.Backends
            .Where(backend => backend.Downtime is not null && StatusReport.KeyOfRequests(backend) == key)
            .SelectMany(backend => backend.Entries, (backend, name) => (name, Downtime: backend.Downtime!))
            .GroupBy(each => each.name, each => each.Downtime).ToDictionary(paths => paths.Key, JoinLatest);
    }

    public bool HasFinding { get; }

    /// <summary>The names whose finding is about failed requests. <see cref="Downtimes"/> has their times.</summary>
    public HashSet<string> Measured { get; }

    /// <summary>The names that are affected for as long as the finding lasts, as with a failed health check.</summary>
    public HashSet<string> Checked { get; }

    public Dictionary<string, Downtime> Downtimes { get; }

    /// <summary>True if this process has seen a request succeed, or the name is no longer configured.</summary>
    public bool HasWorked(string name) =>
        _status.Entries.FirstOrDefault(entry => entry.Name == name)?.Backends.Any(backend => backend.IsWorking) != false;

    /// <summary>Returns why a name is unavailable, or null if an incident's cause already says that.</summary>
    public string? FindOtherCause(string name, string known)
    {
        var causes = from finding in _status.Findings
                     where finding.Key == _key
                     from effect in finding.Effects
                     where effect.Impact == Impact.Unavailable && effect.Entries.Contains(name)
                     select effect.Evidence.Length > 0 ? finding with { Evidence = effect.Evidence } : finding;
        return known.Length > 0 && causes.FirstOrDefault() is { } own && !own.IsDescribedBy(known)
            ? PrintableText.Truncate(own.Evidence.Length > 0 ? $"{own.Cause} ({own.Evidence})" : own.Cause, MaxCauseLength)
            : null;
    }

    private static bool IsMeasured(Finding finding) => finding is { Problem: ProblemKind.FailedRequests, About: not SubjectKind.Frontend };

    // An earlier outage of another path is not part of the present one.
    private static Downtime JoinLatest(IEnumerable<Downtime> paths)
    {
        var start = paths.Max(path => path.Start);
        return Downtime.Join([.. paths.Where(path => path.End == 0 || path.End >= start || path.Start == start)]);
    }
}
