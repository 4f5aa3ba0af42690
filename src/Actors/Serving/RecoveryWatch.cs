using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>The cumulative results of one backend's requests on one node. Only their changes have a meaning.</summary>
public readonly record struct BackendResults(string Node, string Backend, long Succeeded, long Failed);

/// <summary>
/// Remembers the backends whose requests have failed on any node, until a request succeeds on any node or a probe that had failed passes.
/// A node stops reporting failures when it gets no more requests, which proves no recovery. One per process. Only the admin actor uses it.
/// </summary>
public sealed class RecoveryWatch
{
    private const int ApplicationError = 500;

    private readonly Dictionary<string, RequestFailure> _failures = [];
    private readonly HashSet<string> _working = [];
    private readonly Dictionary<string, RequestFailure> _resumedEntries = [];
    private readonly Dictionary<string, Entry> _entryOf = [];   // the backends that stand for a whole entry
    private HashSet<string> _reported = [];
    private Dictionary<(string Node, string Backend), BackendResults> _previous = [];

    /// <summary>The failures that no node reports any longer, and that no success has followed.</summary>
    public IEnumerable<RequestFailure> Unconfirmed => _failures.Values
        .Where(failure => failure.Verdict == RequestVerdict.Failing && !_reported.Contains(failure.Backend))
        .Where(failure => !_working.Contains(failure.Backend))
        .Select(failure => failure with { Verdict = RequestVerdict.Unconfirmed });

    /// <summary>The backends that this process has seen succeed, after their last reported failure.</summary>
    public IReadOnlySet<string> Working => _working;

    /// <summary>The sites and frontends that had a warning when an earlier process ended.</summary>
    internal HashSet<string> Warned { get; } = [];

    internal DowntimeLedger? Downtimes { get; init; }

    public void OnSuccess(string backend)
    {
        _working.Add(backend);
        Downtimes?.OnSuccess(backend);
    }

    /// <summary>Continues the outages of an earlier process that no success has followed. Call it before the actors start.</summary>
    public void Resume(IEnumerable<Incident> stored)
    {
        foreach (var incident in stored.Where(incident => incident.IsOpen || incident.AwaitsSuccess()))
        {
            Warned.UnionWith(incident.Kind == IncidentKind.Warning ? incident.ListAffected() : []);
            var since = DateTimeOffset.FromUnixTimeMilliseconds(incident.Start);
            var failure = new RequestFailure(incident.Node, "", RequestVerdict.Failing, since);
            foreach (var span in incident.SplitSpans().Where(span => span.AwaitsSuccess))
                _resumedEntries[span.Names] = failure with { Share = new(100, 0) { Period = new(span.Start, span.End) } };
            var probe = incident.Cause.Contains(ProbeSeries.NotFoundText, StringComparison.Ordinal) ? ProbeSeries.NotFoundText : "";
            foreach (var backend in incident.Probed)
                _failures[backend] = failure with { Backend = backend, Share = new(100, 0) { Probe = probe } };
        }
    }

    public void OnSnapshot(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var map = ServiceMap.Of(settings);
        var failures = new ServiceCheck(settings, snapshot).FindFailedRequests().ToList();
        ResumeEntries(map);
        ConfirmEntries();
        Downtimes?.OnReports(failures, map);
        var reported = failures.Select(failure => AddBackend(failure, map)).Where(failure => NeedsRequest(failure, map)).ToList();
        foreach (var failure in reported)
            Remember(failure);
        _reported = [.. reported.Select(failure => failure.Backend)];

        foreach (var backend in _failures.Keys.Where(backend => !_reported.Contains(backend)).ToList())
        {
            // A failing check explains failed connections, but not an application's errors. A monitor needs no visitor.
            var mayBeChecked = _failures[backend].Share?.Status is not (ApplicationError or ProbeSeries.NotFound);
            var failsChecks = map.LoginsOf(backend).Append(backend).Any(each => FailsChecks(each, map, snapshot));
            if (map.IsMonitored(backend) || (mayBeChecked && failsChecks))
                OnSuccess(backend);
            if (_working.Contains(backend) || map.FindBackend(backend) is null)
                _failures.Remove(backend);
        }

        _working.RemoveWhere(backend => map.FindBackend(backend) is null);
    }

    public void OnTraffic(IEnumerable<BackendResults> results)
    {
        var current = results.ToDictionary(each => (each.Node, each.Backend));
        foreach (var (key, now) in current)
        {
            if (!_previous.TryGetValue(key, out var before))
                continue;
            if (now.Succeeded > before.Succeeded)
                OnSuccess(key.Backend);
            else if (now.Failed > before.Failed)
                OnFailure(key.Backend);
        }

        _previous = current;
    }

    /// <summary>False for brief failures, and in mode tcp if a check shows whether connections reach the servers.</summary>
    internal static bool NeedsRequest(RequestFailure failure, ServiceMap map) => map.FindBackend(failure.Backend) is { } backend
        && failure.Share is not { IsBrief: true }
        && (failure.Frontend.Length == 0 || !backend.Servers.All(backend.IsChecked));

    private static bool FailsChecks(string backend, ServiceMap map, ClusterSnapshot snapshot) => snapshot.Reports.Values.Any(report =>
        report.EmptyBackends?.Contains(backend) == true
        && (map.FindBackend(backend) is { NeedsServers: false } || snapshot.Health.AreAllServersDown(report.Node, backend)));

    private void OnFailure(string backend)
    {
        if (_failures.ContainsKey(backend))
            _working.Remove(backend);
        Downtimes?.OnFailure(backend);
    }

    // The history names only the site, and not its path.
    private void ResumeEntries(ServiceMap map)
    {
        foreach (var entry in _resumedEntries.Count == 0 ? [] : map.Entries.Where(entry => !entry.Backends.IsEmpty))
        {
            if (!_resumedEntries.TryGetValue(entry.Name, out var failure))
                continue;
            var own = entry.Backends[^1];
            if (failure.Share!.Period!.End == 0)
                Downtimes?.Resume(own);
            if (!entry.Backends.Any(_failures.ContainsKey) && _failures.TryAdd(own, failure with { Backend = own }))
                _entryOf[own] = entry;
        }

        _resumedEntries.Clear();
    }

    // A frontend in mode tcp does not report which of its backends has failed.
    private RequestFailure AddBackend(RequestFailure failure, ServiceMap map)
    {
        var entry = failure.Backend.Length > 0 ? null : map.Entries.FirstOrDefault(each => each.Name == failure.Frontend);
        if (entry is not { Backends: [.., var own] })
            return failure;
        _working.ExceptWith(entry.Backends);
        _entryOf[own] = entry;
        return failure with { Backend = own };
    }

    // A success of any backend confirms an entry whose failed backend is unknown.
    private void ConfirmEntries()
    {
        foreach (var (own, _) in _entryOf.Where(each => each.Value.Backends.Any(_working.Contains)).ToList())
        {
            _entryOf.Remove(own);
            OnSuccess(own);
        }
    }

    private void Remember(RequestFailure failure)
    {
        var known = _failures.GetValueOrDefault(failure.Backend);
        if (known?.Verdict > failure.Verdict)
            return;
        _failures[failure.Backend] = failure;
        if (known?.Verdict != failure.Verdict)
            _working.Remove(failure.Backend);
    }
}
