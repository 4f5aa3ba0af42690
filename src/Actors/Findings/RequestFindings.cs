using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>Finds the servers that pass their checks but fail requests. The sites that use the same servers share an outage.</summary>
internal sealed class RequestFindings(StatusMessages.ServiceReport service, BackendEffects effects)
{
    private const string Command = "haactors errors";

    private readonly HashSet<string> _guarded = [.. service.Backends.SelectMany(backend => backend.Guards)];

    public IEnumerable<Finding> Find() => FindByServers().Concat(FindByFrontend());

    private static bool AreSlow(List<RequestFailure> failures) => failures.TrueForAll(failure => failure.Share is { IsSlow: true });

    private static string DescribeEvidence(List<RequestFailure> failures)
    {
        var nodes = NameList.Format(failures.Select(failure => failure.Node).Order(StringComparer.Ordinal));
        var shares = failures.Select(failure => failure.Share).OfType<FailureShare>().ToList();
        var statuses = shares.Select(share => share.Status).Where(status => status > 0).Order().Select(status => $"{status}").ToList();
        var result = statuses.Count == 0 ? "failed" : $"got status {NameList.Format(statuses, Finding.MaxNames)}";
        var probe = shares.Select(share => share.Probe).FirstOrDefault(text => text is not null);
        return failures[0].Verdict switch
        {
            RequestVerdict.Unconfirmed when probe is not null => $"no probe has passed since one failed on {nodes}",
            RequestVerdict.Unconfirmed => $"the last ones {result} on {nodes}. Send a request to confirm the recovery",
            _ when probe is not null => $"{probe.TrimEnd('.')}, also for a probe, on {nodes}",
            _ when AreSlow(failures) => $"the clients left before the responses arrived on {nodes}",
            _ when shares.Count == 0 => $"many recent ones failed on {nodes}",
            _ => $"{shares.Max(share => share.Percent)}% {result} on {nodes}",
        };
    }

    private static Finding Describe(FindingKey key, string target, List<RequestFailure> failures)
    {
        var (level, kind, cause) = failures[0].Verdict switch
        {
            RequestVerdict.Failing => (StatusLevel.Bad, ProblemKind.FailedRequests.GetName(), $"requests to {target} fail"),
            RequestVerdict.Doubtful when AreSlow(failures) =>
                (StatusLevel.Warning, ProblemKind.OnlyErrors.GetName(), $"requests to {target} are slow"),
            RequestVerdict.Doubtful => (StatusLevel.Warning, ProblemKind.OnlyErrors.GetName(), $"requests to {target} fail"),
            _ => (StatusLevel.Warning, FindingKinds.Unconfirmed, $"no requests to {target} since they failed"),
        };
        return new Finding(level, $"{key}", kind, cause)
        {
            Evidence = DescribeEvidence(failures),
            WorstRequest = failures.Select(failure => failure.Share).Where(share => share?.Path is not null)
                .MaxBy(share => share!.Percent)?.Path,
            Command = Command,
            Since = DisplayText.Format(failures.Min(failure => failure.Since)),
            Timing = ProblemKinds.Parse(kind).GetTraits().Timing,
        };
    }

    // A backend without a server or folder has a finding of its own.
    private IEnumerable<Finding> FindByServers() =>
        from failure in service.Requests
        let backend = effects.Find(failure.Backend)
        where backend is { ServesClients: true }
        let key = failure.Verdict == RequestVerdict.Doubtful ? FindingKey.OfFailing(backend) : FindingKey.OfServers(backend)
        group (Failure: failure, Backend: backend) by (Id: key, failure.Verdict) into same
        select DescribeServers(same.Key.Id, [.. same.Select(each => each.Failure)], [.. same.Select(each => each.Backend)]);

    private Finding DescribeServers(FindingKey key, List<RequestFailure> failures, List<BackendView> backends)
    {
        var servers = backends.DistinctBy(backend => backend.Name)
            .SelectMany(backend => backend.Servers, (backend, server) => (Key: $"{backend.Name}/{server.Name}", View: server))
            .Where(server => server.View.Condition is not (ServerCondition.Maintenance or ServerCondition.Standby)).ToList();
        var addresses = servers.Select(server => server.View.Address).Distinct().ToList();
        var target = addresses.Count == 0 ? backends[0].Title : NameList.Format(addresses, Finding.MaxNames);
        if (backends.TrueForAll(backend => _guarded.Contains(backend.Name)))
            target += " or its login service";

        var impact = failures[0].Verdict switch
        {
            RequestVerdict.Failing => Impact.Unavailable,
            RequestVerdict.Doubtful => Impact.Degraded,
            _ => Impact.Unknown,
        };
        var described = effects.Describe(backends.OrderBy(each => each.Title, StringComparer.Ordinal).Select(each => (each, impact)));
        var byEntries = failures.Zip(backends).ToLookup(each => each.Second.Entries, each => each.First);
        return Describe(key, target, failures) with
        {
            About = addresses.Count == 0 ? SubjectKind.Backend : SubjectKind.Server,
            Subjects = addresses.Count == 0 ? [backends[0].Name] : [.. servers.Select(server => server.Key)],
            Titles = [.. addresses.DefaultIfEmpty(backends[0].Title)],
            Effects = [.. described.Select(effect => effect with { Evidence = DescribeOwn(effect) })],
            NeedsRequest = !failures.TrueForAll(failure => failure.Share is { IsBrief: true })
                && !backends.TrueForAll(backend => backend.IsMonitored)
                && (failures.Exists(failure => failure.Frontend.Length == 0) || backends.Exists(backend => !backend.IsChecked)),
        };

        string DescribeOwn(Effect effect) => DescribeEvidence([.. byEntries[effect.Entries]]);
    }

    private IEnumerable<Finding> FindByFrontend() =>
        from failure in service.Requests
        where failure.Backend.Length == 0
        group failure by failure.Frontend into same
        select Describe(new(FindingKey.Frontend, same.Key), $"frontend {same.Key}", [.. same]) with
        {
            About = SubjectKind.Frontend,
            Subjects = [same.Key],
            Effects = [new(same.Key, Impact.Unavailable, [same.Key])],
        };
}
