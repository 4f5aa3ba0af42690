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
    private readonly Dictionary<string, RequestFailure> _failures = [];
    private readonly HashSet<string> _working = [];
    private readonly HashSet<string> _resumedEntries = [];
    private HashSet<string> _reported = [];
    private Dictionary<(string Node, string Backend), BackendResults> _previous = [];

    /// <summary>The failures that no node reports any longer, and that no success has followed.</summary>
    public IEnumerable<RequestFailure> Unconfirmed => _failures.Values
        .Where(failure => failure.Verdict == RequestVerdict.Failing && !_reported.Contains(failure.Backend))
        .Where(failure => !_working.Contains(failure.Backend))
        .Select(failure => failure with { Verdict = RequestVerdict.Unconfirmed });

    /// <summary>The backends that this process has seen succeed, after their last reported failure.</summary>
    public IReadOnlySet<string> Working => _working;

    internal DowntimeLedger? Downtimes { get; init; }

    /// <summary>The unconfirmed backends whose probe has failed, so that a probe from this node can show their recovery.</summary>
    public HashSet<string> ListAwaitingProbe() =>
        [.. Unconfirmed.Where(failure => failure.Share?.Probe is not null).Select(failure => failure.Backend)];

    public void OnProbePassed(string backend) => OnSuccess(backend);

    /// <summary>Continues the outages of an earlier process that no success has followed. Call it before the actors start.</summary>
    public void Resume(IEnumerable<Incident> stored)
    {
        foreach (var incident in stored.Where(incident => incident.IsOpen || incident.AwaitsSuccess()))
        {
            var failing = incident.SplitSpans().Where(span => span is { End: 0, AwaitsSuccess: true });
            _resumedEntries.UnionWith(failing.Select(span => span.Names));
            var since = DateTimeOffset.FromUnixTimeMilliseconds(incident.Start);
            foreach (var backend in incident.Probed)
                _failures[backend] = new(incident.Node, backend, RequestVerdict.Failing, since) { Share = new(100, 0) { Probe = "" } };
        }
    }

    public void OnSnapshot(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var map = ServiceMap.Of(settings);
        var failures = new ServiceCheck(settings, snapshot).FindFailedRequests().ToList();
        ResumeDowntimes(map);
        Downtimes?.OnReports(failures, map);
        var reported = failures.FindAll(failure => NeedsRequest(failure, map));
        foreach (var failure in reported)
            Remember(failure);
        _reported = [.. reported.Select(failure => failure.Backend)];

        foreach (var backend in _failures.Keys.Where(backend => !_reported.Contains(backend)).ToList())
        {
            // A failing check explains the failures, and will show their end. A monitor needs no visitor either.
            if (map.IsMonitored(backend) || map.LoginsOf(backend).Append(backend).Any(each => FailsChecks(each, map, snapshot)))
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

    private void OnSuccess(string backend)
    {
        _working.Add(backend);
        Downtimes?.OnSuccess(backend);
    }

    private void OnFailure(string backend)
    {
        if (_failures.ContainsKey(backend))
            _working.Remove(backend);
        Downtimes?.OnFailure(backend);
    }

    private void ResumeDowntimes(ServiceMap map)
    {
        if (_resumedEntries.Count == 0)
            return;
        foreach (var entry in map.Entries.Where(entry => _resumedEntries.Contains(entry.Name) && !entry.Backends.IsEmpty))
            Downtimes?.Resume(entry.Backends[^1]);
        _resumedEntries.Clear();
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
