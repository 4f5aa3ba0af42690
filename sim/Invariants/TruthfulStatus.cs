using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Lab.Explore.Faults;
using HaActors.Sim.Model;
using Impact = HaActors.Lab.Explore.Faults.Impact;

namespace HaActors.Sim.Invariants;

/// <summary>No node counts a VIP as served whose clients have been failing for longer than a fault takes to detect.</summary>
internal sealed class TruthfulStatus : Invariant
{
    private static readonly TimeSpan QueryInterval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, (TimeSpan Since, string Failure)> _outages = [];
    private TimeSpan _nextQuery;

    public TruthfulStatus(Site site, FaultInjector faults)
        : base("a failing VIP never counts as served", site)
    {
        site.Clients.Requested += OnRequested;
        faults.Beginning += RemoveEndedOutages;
        faults.Began += OnFault;
    }

    public override void Observe()
    {
        if (Site.Now < _nextQuery || FindOutage([]) is null)
            return;

        _nextQuery = Site.Now + QueryInterval;
        foreach (var machine in Site.Machines)
            machine.Process?.Actors.Ask<AdminMessages.Overview>(AdminMessages.GetOverview.Instance, overview => Check(machine, overview));
    }

    private void OnRequested(SiteVip vip, string? failure)
    {
        if (failure is null)
            _outages.Remove(vip.Name);
        else
            _outages.TryAdd(vip.Name, (Site.Now, failure));
    }

    // One outage may end and the next begin between two requests.
    private void RemoveEndedOutages()
    {
        foreach (var vip in Site.Vips.Where(vip => Site.Clients.FindFailure(vip) is null))
            _outages.Remove(vip.Name);
    }

    // A node may be cut off just before it takes a VIP that had no owner. The clients then fail for a new cause, not yet detectable.
    private void OnFault(Fault fault)
    {
        if (fault.Impact != Impact.Unreachable)
            return;
        foreach (var vip in Site.Vips.Where(vip => !Site.Machines.Any(machine => machine.Owns(vip))))
            _outages.Remove(vip.Name);
    }

    private void Check(Machine machine, AdminMessages.Overview overview)
    {
        var findings = StatusReport.Evaluate(Observations.From(overview)).Findings;
        // If only servers have failed, the count of the frontends replaces that of the addresses.
        var addresses = findings.SingleOrDefault(finding => finding.Kind == FindingKinds.Addresses);
        if (addresses is null && findings.Any(finding => finding is { Kind: FindingKinds.Frontends, Level: StatusLevel.Bad }))
            return;
        var unserved = addresses?.Subjects.ToArray() ?? [];

        // The outage may have ended since the last request, as when a frozen owner resumes and replies. The next request decides.
        Site.Simulation.After(Clients.Interval, () =>
        {
            if (FindOutage(unserved) is { } outage)
                Fail($"{machine.Name} reports \"{string.Join("; ", findings.Select(finding => finding.Text))}\", but {outage}");
        });
    }

    private string? FindOutage(string[] except) => _outages
        .Where(outage => Site.Now - outage.Value.Since > Grace && !except.Contains(outage.Key))
        .Select(outage => $"requests to {outage.Key} have failed since {outage.Value.Since.TotalSeconds:0.000} s: {outage.Value.Failure}")
        .FirstOrDefault();
}
