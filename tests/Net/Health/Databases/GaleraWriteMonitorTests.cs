using HaActors.Net.Health;
using HaActors.Net.Health.Databases;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>Each event changes the status as it does on MariaDB 10.11. Probes run between the groups of events.</summary>
public sealed class GaleraWriteMonitorTests
{
    private readonly Dictionary<string, long> _status = new() { ["Threads_running"] = 1 };
    private bool _isDesynced;
    private bool _hasFlowControl;

    [Theory]
    [InlineData("lock, wait", "")]
    [InlineData("transaction lock select wait", "")]
    [InlineData("wait, commit, lock", "")]
    [InlineData("lock, wait-at-commit", "")]
    [InlineData("lock", "wait, give-up, ")]
    [InlineData("lock", "receive")]
    [InlineData("rsync, transaction wait", "")]
    [InlineData("donate, transaction lock wait", "")]
    [InlineData("desync, lock wait", "")]
    [InlineData("desync, lock-tables select, wait", "")]
    public void Writes_that_wait_for_a_lock_block_the_server_after_ten_seconds(string start, string repeated) =>
        Assert.InRange(FindBlock(start, repeated) ?? 0, 10, 14);

    [Theory]
    [InlineData("lock", "")]
    [InlineData("commit lock select select", "")]
    [InlineData("transaction, lock select", "")]
    [InlineData("wait, finish commit lock select", "")]
    [InlineData("commit select finish, wait give-up lock select", "")]
    [InlineData("", "lock wait, , , , , , unlock")]
    [InlineData("wait", "")]
    [InlineData("desync select, transaction", "no-change")]
    [InlineData("donate select, transaction", "")]
    [InlineData("donate wait", "commit")]
    [InlineData("donate wait", "row")]
    [InlineData("donate, alter, wait", "")]
    [InlineData("donate, flow-control, wait", "")]
    public void Other_work_does_not(string start, string repeated) => Assert.Null(FindBlock(start, repeated));

    [Theory]
    [InlineData("commit lock-tables select wait", "", LockWait.Writes)]
    [InlineData("lock-tables, , , wait", "", LockWait.Writes)]
    [InlineData("lock-tables", "wait, give-up", LockWait.Writes)]
    [InlineData("flow-control wait", "", LockWait.Writes)]
    [InlineData("lock-tables select, select", "", LockWait.Sessions)]
    [InlineData("lock select, select", "", LockWait.Sessions)]
    [InlineData("lock-tables select, wait", "commit", LockWait.Sessions)]
    public void Waits_that_block_no_server_are_reported(string start, string repeated, LockWait expected) =>
        Assert.InRange(Find(start, repeated, state => state.Wait == expected) ?? 0, 12, 15);

    [Theory]
    [InlineData("lock-tables select", "")]
    [InlineData("lock-tables select, transaction", "")]
    [InlineData("lock-tables select, no-change", "")]
    [InlineData("lock-tables select, wait, give-up", "")]
    [InlineData("lock-tables, wait", "row")]
    [InlineData("lock-tables, unlock-tables, wait select select", "")]
    [InlineData("lock-tables, commit, wait select select", "")]
    [InlineData("select select, , , , , , , , , , , , lock-tables select", "commit")]
    [InlineData("alter, wait", "")]
    public void Dump_that_holds_nothing_up_is_not(string start, string repeated) =>
        Assert.Null(Find(start, repeated, state => state.Wait != LockWait.None));

    private double? FindBlock(string start, string repeated) => Find(start, repeated, state => state.IsBlocked);

    private double? Find(string start, string repeated, Func<GaleraState, bool> matches)
    {
        var clock = new ManualClock();
        var monitor = new GaleraWriteMonitor(clock);
        foreach (var group in string.Join(',', ["", start, .. Enumerable.Repeat(repeated, 100)]).Split(','))
        {
            Array.ForEach(group.Split(' ', StringSplitOptions.RemoveEmptyEntries), Apply);
            var isDonor = _status.GetValueOrDefault("wsrep_desync_count") > 0;
            var state = new GaleraState(CanCommit: true) { IsDonor = isDonor, MayBlockWrites = isDonor && start.Contains("rsync") };
            if (matches(monitor.Observe(state, GaleraCounters.Read(_ => _isDesynced ? "ON" : "OFF", Read))))
                return clock.Elapsed.TotalSeconds;
            clock.AdvanceSeconds(0.5);
        }

        return null;
    }

    private string Read(string name) =>
        name == "wsrep_flow_control_active" && _hasFlowControl ? "true" : $"{_status.GetValueOrDefault(name)}";

    private void Apply(string happening)
    {
        const string update = "Com_update Handler_update Handler_commit", commit = "wsrep_replicated wsrep_last_committed";
        _isDesynced |= happening == "desync";
        _hasFlowControl |= happening == "flow-control";
        var changes = happening switch
        {
            "lock" => "wsrep_desync_count Com_flush",
            "desync" or "donate" or "rsync" => "wsrep_desync_count",
            "unlock" => $"-wsrep_desync_count -Threads_running Handler_update Handler_commit {commit}",
            "lock-tables" => "Com_lock_tables",
            "unlock-tables" => "Com_unlock_tables",
            "select" => "Threads_running",
            "wait" => "Com_update Threads_running",
            "wait-at-commit" => "wsrep_replicated Threads_running",
            "finish" => $"-Threads_running Handler_update Handler_commit {commit}",
            "give-up" => "-Threads_running",
            "commit" => $"{update} {commit}",
            "transaction" => $"{update} {update} Handler_commit {commit}",
            "no-change" => "Com_update Handler_commit",
            "row" => "Handler_update",
            "receive" => "wsrep_local_recv_queue",
            "alter" => "wsrep_replicated wsrep_open_connections Threads_running",
            "flow-control" => "wsrep_flow_control_recv",
            _ => throw new ArgumentException(happening),
        };
        foreach (var change in changes.Split(' '))
            _status[change.TrimStart('-')] = _status.GetValueOrDefault(change.TrimStart('-')) + (change[0] == '-' ? -1 : 1);
    }
}
