using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>No node reports a good status while the clients of a VIP have been failing for longer than a fault takes to detect.</summary>
internal sealed class TruthfulStatus : Invariant
{
    private static readonly TimeSpan QueryInterval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, (TimeSpan Since, string Failure)> _outages = [];
    private TimeSpan _nextQuery;

    public TruthfulStatus(Site site)
        : base("status is never good while clients fail", site) => site.Clients.Requested += (vip, failure) =>
        {
            if (failure is null)
                _outages.Remove(vip.Name);
            else
                _outages.TryAdd(vip.Name, (site.Now, failure));
        };

    public override void Observe()
    {
        if (Site.Now < _nextQuery || FindOutage() is null)
            return;

        _nextQuery = Site.Now + QueryInterval;
        foreach (var machine in Site.Machines)
            machine.Process?.Actors.Ask<AdminMessages.Overview>(AdminMessages.GetOverview.Instance, overview => Check(machine, overview));
    }

    private void Check(Machine machine, AdminMessages.Overview overview)
    {
        var findings = StatusSummary.CollectFindings(overview.Vips, overview.Nodes, overview.Servers, overview.Traffic, overview.Problems);
        if (findings.Any(finding => finding.Level >= StatusLevel.Warning))
            return;

        // The outage may have ended since the last request, as when a frozen owner resumes and replies. The next request decides.
        Site.Simulation.After(Clients.Interval, () =>
        {
            if (FindOutage() is { } outage)
                Fail($"{machine.Name} reports \"{string.Join("; ", findings.Select(finding => finding.Text))}\", but {outage}");
        });
    }

    private string? FindOutage() => _outages
        .Where(outage => Site.Now - outage.Value.Since > Grace)
        .Select(outage => $"requests to {outage.Key} have failed since {outage.Value.Since.TotalSeconds:0.000} s: {outage.Value.Failure}")
        .FirstOrDefault();
}
