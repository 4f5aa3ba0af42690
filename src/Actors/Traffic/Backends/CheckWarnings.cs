using Akka.Event;
using HaActors.Actors.Health.Databases;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Reports what the checks of one backend find apart from the servers' states, as problems of the node and in its log.</summary>
internal sealed class CheckWarnings(string name, NodeProblems problems, ILoggingAdapter log) : IDisposable
{
    private readonly Dictionary<ProblemKind, string> _raised = [];

    public void Update(BackendSettings backend, IReadOnlyCollection<HealthMessages.ServerChecked> results, PrimaryChoice primary)
    {
        var stopsWrites = primary.Contender is not null && backend.Check?.Probe.Role?.FallsBackToPrimary != true;
        Report(ProblemKind.SecondPrimary, DescribeRivals(backend, primary), stopsWrites ? ProblemSeverity.Bad : ProblemSeverity.Warning);
        Report(ProblemKind.SplitPrimary, DescribeSplit(backend, primary));
        var unmanaged = Find(last => last.Manager is ManagerOpinion.Unavailable or ManagerOpinion.Doubted);
        Report(ProblemKind.FailoverManager, unmanaged is not null
            ? $"Backend {name} cannot query the failover manager of {TitleOf(backend, unmanaged.Server)} ({unmanaged.Last.Detail}). "
                + "Start it, or correct the check."
            : null);
        Report(ProblemKind.CheckLogin, Find(last => last.Refusal?.Kind == RefusalKind.Account) is { Last.Refusal: { } refusal } rejected
            ? $"Backend {name} cannot log in to check {TitleOf(backend, rejected.Server)}: {refusal.Text.TrimEnd('.', ' ')}. "
                + "Correct the account, or the check's user, password or tls."
            : null);
        Report(ProblemKind.StarttlsRequired, backend.GetsDecryptedSmtp && Find(last => last.DemandsStartTls) is { } demanding
            ? $"The clients of backend {name} cannot log in: the node ends their TLS, but {TitleOf(backend, demanding.Server)} offers "
                + "STARTTLS and no AUTH. Pass TLS through with protocol = submissions and no certificate, or use a listener without TLS."
            : null);

        HealthMessages.ServerChecked? Find(Func<ProbeResult, bool> matches) =>
            results.Where(result => matches(result.Last)).MinBy(result => result.Server, StringComparer.Ordinal);
    }

    /// <param name="server">See <see cref="GroupOutsiders.Unused"/>.</param>
    /// <param name="disjoint">See <see cref="GaleraOutsiders.Barred"/>.</param>
    public void UpdateOutsiders(BackendSettings backend, string? server, IReadOnlyList<string> disjoint)
    {
        Report(ProblemKind.OutsideGroup, server is null
            ? null
            : $"Backend {name} does not use {TitleOf(backend, server)}, which is writable outside its MySQL group. Start the group. To "
                + "use this server alone, bootstrap the group on it, or restart it without group_replication_group_name. If another "
                + "server replicates from it, the check needs REPLICATION CLIENT to see that.");
        Report(ProblemKind.DisjointCluster, disjoint.Count == 0
            ? null
            : $"Backend {name} does not use {string.Join(", ", disjoint.Select(each => TitleOf(backend, each)))}, which is writable "
                + "outside the writer's Galera cluster. Restart it as a member. To use it instead, set the other servers to maint.");
    }

    /// <param name="lagging">See <see cref="ReadOrder.Lagging"/>.</param>
    /// <param name="pair">Empty for a backend of reads.</param>
    public void UpdateLag(
        BackendSettings backend,
        List<ServerCandidate> servers,
        IReadOnlyCollection<string> lagging,
        IEnumerable<PairMember> pair,
        PrimaryChoice primary)
    {
        var inService = servers.FindAll(server => server.Admin != AdminState.Maint);
        var members = pair.Where(member => inService.Exists(server => server.Settings.Name == member.Name)).ToList();
        var outage = members.Select(member => DescribeOutage(backend, member, members, primary)).FirstOrDefault(text => text is not null);
        var warnings = inService.Select(DescribeReplica).Concat(members.Select(member => DescribeSpare(backend, member, primary)));
        Report(
            ProblemKind.ServerBehind,
            outage ?? warnings.FirstOrDefault(text => text is not null),
            outage is null ? ProblemSeverity.Warning : ProblemSeverity.Bad);

        string? DescribeReplica(ServerCandidate server) => lagging.Contains(server.Settings.Name)
            ? $"The replica {server.Settings.Title} of backend {name} is more than {RoleSettings.DefaultMaxLag.TotalSeconds:0} s behind, "
                + $"and {(server.IsHeldBack ? "gets no new clients" : "serves old data")}. Repair its replication, or set check.max-lag."
            : null;
    }

    /// <param name="primary">See <see cref="ReadOrder.Fallback"/>.</param>
    public void UpdateFallback(BackendSettings backend, string? primary) => Report(ProblemKind.ReadFallback, primary is null
        ? null
        : $"Backend {name} has no usable replica, so its new clients go to the primary {TitleOf(backend, primary)}. Restore a replica.");

    /// <param name="blocked">See <see cref="SharedWriters.Blocked"/>.</param>
    /// <param name="wait">What waits on the current writer.</param>
    /// <returns>The text of the problem if it is new; otherwise null.</returns>
    public string? UpdateBlockedWriter(BackendSettings backend, string? blocked, LockWait wait, PrimaryChoice primary)
    {
        const string Locked = "is blocked by a lock, as in a backup";
        var (finding, severity) = (blocked, wait) switch
        {
            ({ } former, _) when primary.HasReplaced(former) =>
                ($"{Locked}. It was replaced, and its sessions were closed, including any dump", ProblemSeverity.Warning),
            (not null, _) => ($"{Locked}. Writes wait until the lock ends", ProblemSeverity.Bad),
            (_, LockWait.Writes) => ($"{Locked} of this or another server. Writes wait until the lock ends", ProblemSeverity.Bad),
            (_, LockWait.Sessions) => ("has statements that do not finish during a lock, as in a backup", ProblemSeverity.Warning),
            _ => (null, ProblemSeverity.Warning),
        };
        var problem = finding is null
            ? null
            : $"The writer {TitleOf(backend, blocked ?? primary.Server!)} of backend {name} {finding}. "
                + "Dump with --single-transaction, or back up another server after setting its wsrep_desync.";
        var isNew = problem != _raised.GetValueOrDefault(ProblemKind.BlockedWriter);
        Report(ProblemKind.BlockedWriter, problem, severity);
        return isNew ? problem : null;
    }

    public void Dispose()
    {
        foreach (var kind in _raised.Keys)
            problems.Clear(kind, name);
    }

    private static string TitleOf(BackendSettings backend, string server) =>
        backend.Servers.FirstOrDefault(each => each.Name == server)?.Title ?? server;

    private string FormatCommand(BackendSettings backend, string server, string state) =>
        $"haactors lb set-server {name} {TitleOf(backend, server)} --state {state}";

    private string? DescribeOutage(BackendSettings backend, PairMember member, List<PairMember> members, PrimaryChoice primary)
    {
        if (primary.AwaitsFirstChecks || (primary.Server ?? member.Name) != member.Name)
            return null;
        var title = TitleOf(backend, member.Name);
        var command = FormatCommand(backend, member.Name, "ready");
        return member.Fault switch
        {
            PairFault.CatchingUp => $"Backend {name} takes no clients until its new writer {title} has applied the writes of the former "
                + $"one. To use it without them, run: {command}",
            PairFault.Unproven => $"Backend {name} takes no clients until its last writer {TitleOf(backend, primary.Latest!)} replies, "
                + $"because {title} may lack its writes. To give them up, run: {command}",
            PairFault.Diverged => $"Backend {name} takes no clients, because each server lacks writes of the other. Repair the "
                + $"replication, or choose the writer with: {string.Join(" or: ", members.Select(Choose))}",
            _ => null,
        };

        string Choose(PairMember writer) => FormatCommand(backend, writer.Name, "ready");
    }

    private string? DescribeSpare(BackendSettings backend, PairMember spare, PrimaryChoice primary)
    {
        if (spare.Name == primary.Latest)
            return null;
        var title = TitleOf(backend, spare.Name);
        var remedy = $"or give the missing writes up with: {FormatCommand(backend, spare.Name, "ready")}";
        return spare.Fault switch
        {
            PairFault.Stopped => $"Backend {name} cannot fail over to {title}, whose SQL thread has stopped. Start it, {remedy}",
            PairFault.LacksWrites =>
                $"Backend {name} cannot fail over to {title}, which lacks the writer's data. Let it catch up, {remedy}",
            PairFault.Slow => $"A failover of backend {name} would wait or lose writes, because {title} is more than "
                + $"{RoleSettings.DefaultMaxLag.TotalSeconds:0} s behind. Repair its replication.",
            _ when spare.IsStopped => $"The spare writer {title} of backend {name} does not replicate. Start its SQL thread.",
            _ => null,
        };
    }

    private string? DescribeRivals(BackendSettings backend, PrimaryChoice primary)
    {
        var rivals = string.Join(", ", primary.Rivals.Select(rival => TitleOf(backend, rival)));
        return primary switch
        {
            { Rivals.IsEmpty: true } => null,
            { Contender: { } promoted, Latest: { } former } => $"Backend {name} uses neither primary: {rivals} was promoted beside a "
                + $"healthy one. Demote one, or keep the old with: {FormatCommand(backend, promoted, "maint")} or the new with: "
                + FormatCommand(backend, former, "maint"),
            { Server: { } chosen } => $"Backend {name} has a second primary: {rivals}. This node writes only to "
                + $"{TitleOf(backend, chosen)}. Demote the wrong one, or set it to maint.",
            { Latest: { } successor } => $"Backend {name} has only a stale primary: {rivals}. Restore its successor, or give up the "
                + $"successor's writes with: {FormatCommand(backend, successor, "maint")}",
            _ => $"Backend {name} has no confirmed primary, and sends no clients to {rivals}. If the failover manager is down, exclude "
                + $"the other servers with: haactors lb set-server {name} SERVER --state maint",
        };
    }

    private string? DescribeSplit(BackendSettings backend, PrimaryChoice primary) =>
        primary.Server is { } own && primary.PeerVotes.FirstOrDefault(vote => vote.Server != own) is { } other
            ? $"The nodes write to different primaries of backend {name}: this node to {TitleOf(backend, own)}, and {other.Node} to "
                + $"{TitleOf(backend, other.Server)}. If this lasts, set the wrong server to maint."
            : null;

    private void Report(ProblemKind kind, string? problem, ProblemSeverity severity = ProblemSeverity.Warning)
    {
        if (problem == _raised.GetValueOrDefault(kind))
            return;

        if (problem is null)
        {
            _raised.Remove(kind);
            problems.Clear(kind, name);
            return;
        }

        _raised[kind] = problem;
        problems.Raise(kind, name, problem, severity);
        log.Warning("{0}", problem);
    }
}
