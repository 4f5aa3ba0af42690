using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>Finds the sites whose monitor fails. An outage has the key of its servers, so it shares their alert and incident.</summary>
internal sealed class MonitorFindings(StatusMessages.ServiceReport service, BackendEffects effects)
{
    public IEnumerable<Finding> Find() =>
        from entry in service.Entries
        where entry.State != EntryState.Closed
        from monitor in entry.Monitors
        where !monitor.Failures.IsEmpty
        group monitor by (Key: FindingKey.OfServers(effects.Find(monitor.Backend)!), IsDown: monitor.Downtime is not null) into same
        select same.Key.IsDown ? DescribeOutage(same.Key.Key, [.. same]) : DescribeStandby(same.Key.Key, [.. same]);

    private static string ListNodes(IEnumerable<MonitorFailure> failures) =>
        NameList.Format(failures.Select(failure => failure.Node).Distinct().Order(StringComparer.Ordinal));

    private static Effect DescribeSite(string site, MonitorView monitor)
    {
        var detail = monitor.Failures.MaxBy(failure => failure.HasClients)!.Detail.TrimEnd('.');
        return new Effect(monitor.Name, Impact.Unavailable, [site])
        {
            IsMonitored = true,
            Evidence = $"{detail} for the monitor {monitor.Url} on {ListNodes(monitor.Failures)}",
            Since = DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(monitor.Downtime?.Start ?? monitor.Failures[0].Start)),
        };
    }

    private Finding DescribeOutage(FindingKey key, List<MonitorView> monitors)
    {
        var backends = monitors.ConvertAll(monitor => effects.Find(monitor.Backend)!);
        var servers = backends.SelectMany(each => each.Servers, (backend, server) => (Key: $"{backend.Name}/{server.Name}", View: server))
            .Where(server => server.View.Condition is ServerCondition.Usable or ServerCondition.Down or ServerCondition.Starting).ToList();
        var titles = servers.Select(server => server.View.Address).Distinct().DefaultIfEmpty(backends[0].Site).ToList();
        var sites = monitors.Zip(backends, (monitor, backend) => DescribeSite(backend.Site, monitor)).ToList();
        var cause = $"requests to {NameList.Format(titles, Finding.MaxNames)} fail";
        return new Finding(StatusLevel.Bad, $"{key}", ProblemKind.FailedRequests.GetName(), cause)
        {
            About = servers.Count == 0 ? SubjectKind.Backend : SubjectKind.Server,
            Subjects = [.. servers.Select(server => server.Key).DefaultIfEmpty(backends[0].Name)],
            Titles = [.. titles],
            Effects = [.. sites],
            Evidence = sites[0].Evidence,
            Command = "haactors site show",
            Since = sites.Select(site => site.Since).Min(StringComparer.Ordinal)!,
            Timing = AlertTiming.Strict,
        };
    }

    // A standby may notice the start of an outage earlier than the owner, and its end later. Neither must cause a message.
    private Finding DescribeStandby(FindingKey key, List<MonitorView> monitors)
    {
        var outage = DescribeOutage(key, monitors);
        var kind = ProblemKind.Monitor.GetName();
        var nodes = ListNodes(monitors.SelectMany(monitor => monitor.Failures));
        return outage with
        {
            Level = StatusLevel.Warning,
            Key = $"{key with { Group = kind }}",
            Kind = kind,
            Effects = [.. outage.Effects.Select(effect => effect with { Impact = Impact.UnavailableOnStandby, Nodes = nodes })],
            Timing = AlertTiming.Slow,
        };
    }
}
