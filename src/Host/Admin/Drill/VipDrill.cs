using System.Diagnostics;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Admin.Drill;

/// <summary>
/// Runs <c>pbm vip drill</c>: moves each VIP to its successor by a planned move, verifies that the successor serves it, and moves it back.
/// All VIPs are pinned during the drill, because the planner would otherwise rebalance after each move. The pins expire if the drill
/// is interrupted, and an operator's pin made meanwhile takes precedence.
/// </summary>
internal sealed class VipDrill(NodeConsole console, Action<string> progress)
{
    private const string Passed = "passed";
    private const string Failed = "failed";
    private const string Skipped = "skipped";

    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PinLifetime = TimeSpan.FromMinutes(2);
    private static readonly SemaphoreSlim Running = new(1, 1);

    private readonly FrontendVerifier _verifier = new(console);
    private readonly Dictionary<string, string> _refusals = [];

    /// <param name="only">The name of the VIP to test, or empty to test all VIPs.</param>
    /// <param name="stop">Ends the drill after the current VIP has moved back.</param>
    public static Task<CommandResult> RunAsync(
        NodeConsole console, string only, string output, Action<string> progress, CancellationToken stop) =>
        console.ExecuteAsync(output, async format =>
        {
            var vips = console.Settings.Vips.Where(vip => only.Length == 0 || vip.Name == only).ToList();
            if (vips.Count == 0)
                return new CommandResult(false, only.Length == 0 ? "No VIP is configured." : $"Unknown VIP {only}.");
            if (!await Running.WaitAsync(0, stop))
                return new CommandResult(false, "Another drill is running on this node.");
            try
            {
                var drill = new VipDrill(console, line => progress(format == RowFormat.Json ? "" : line));
                var rows = await drill.DrillAllAsync(vips, stop);
                if (rows.Exists(row => row.Result == Passed) && !rows.Exists(row => row.Result == Failed))
                    return Rows.ToResult(rows, format);
                progress(Rows.ToResult(rows, format).Text);
                var reasons = rows.Where(row => row.Result != Passed).Select(row => $"{row.Vip}: {row.Detail}");
                return new CommandResult(false, $"The drill failed. {string.Join("; ", reasons)}");
            }
            finally
            {
                Running.Release();
            }
        });

    private async Task<List<ResultRow>> DrillAllAsync(List<VipSettings> vips, CancellationToken stop)
    {
        var (before, rows) = (await GetVipsAsync(), new List<ResultRow>());
        progress("Pinning the VIPs to their owners until the drill ends");
        try
        {
            foreach (var vip in before.Values.Where(vip => vip.Owner.Length > 0))
            {
                var held = await console.Ask<AdminMessages.ChangeResult>(new DrillMessages.Hold(vip.Name, vip.Owner, PinLifetime));
                if (!held.Accepted)
                    _refusals[vip.Name] = held.Text;
            }

            foreach (var vip in vips.TakeWhile(_ => !stop.IsCancellationRequested))
                rows.Add(await DrillAsync(vip, before[vip.Name]));
        }
        finally
        {
            await console.ApplyChangeAsync("drill", new DrillMessages.End());
        }

        return rows;
    }

    private async Task<ResultRow> DrillAsync(VipSettings vip, AdminMessages.VipRow state)
    {
        var successor = state.Ranking.Split(' ').FirstOrDefault(node => node != state.Owner, "");
        var row = new ResultRow(vip.Name, state.Addresses, state.Owner, successor, Failed, "");
        if (ReasonToSkip(vip, state) is { } reason)
            return row with { Result = Skipped, Detail = reason };
        if (state.Owner.Length == 0 || successor.Length == 0)
            return row with { Detail = state.Owner.Length == 0 ? "no owner" : "no successor" };
        if (_refusals.TryGetValue(vip.Name, out var refusal))
            return row with { Detail = $"not moved: {refusal}" };

        var group = console.Settings.Vips
            .Where(each => each.Name == vip.Name || (vip.Together is not null && each.Together == vip.Together));
        if ((await console.GetServiceAsync()).DatabaseVips.Intersect(group.Select(each => each.Name)).Any())
            return row with { Result = Skipped, Detail = "a move would reset the sessions of a database" };
        foreach (var member in group)
        {
            // Skip the move if the successor reports a fault, because the drill would then cause a real outage.
            if (await _verifier.FindReportedFaultAsync(member, successor) is { } known)
                return row with { Detail = $"not moved: {known}" };
        }

        progress($"{vip.Name}: moving from {state.Owner} to {successor} and back");
        string? fault, returnFault;
        try
        {
            fault = await MoveVipAsync(vip, successor) ?? await _verifier.VerifyAsync(vip, successor);
        }
        finally
        {
            returnFault = await MoveVipAsync(vip, state.Owner);
        }

        returnFault ??= await _verifier.VerifyAsync(vip, state.Owner);
        return fault is null && returnFault is null
            ? row with { Result = Passed, Detail = $"frontends: {await _verifier.GetFrontendNamesAsync(vip)}" }
            : row with { Detail = string.Join("; ", new[] { fault, returnFault }.OfType<string>()) };
    }

    private static string? ReasonToSkip(VipSettings vip, AdminMessages.VipRow state) => vip switch
    {
        { Spread: not VipSpread.None } => "all nodes serve this VIP (spread)",
        { AddressOwner: true } or { Preempt: false } => "address-owner or preempt = false prevents planned moves",
        { MovesConnections: false } => "a move would close its connections (drain-timeout = 0s)",
        _ when state.Pin.Length > 0 && state.Pin != state.Owner => $"the VIP is pinned to {state.Pin} but has not moved there yet",
        _ => null,
    };

    /// <returns>Null once the node owns the VIP; otherwise the reason why it does not.</returns>
    private async Task<string?> MoveVipAsync(VipSettings vip, string node)
    {
        var move = new DrillMessages.Move(vip.Name, node, PinLifetime + vip.PreemptDelay + FrontendVerifier.RouteTimeoutOf(vip));
        if (await console.ApplyChangeAsync(vip.Name, move) is { Ok: false } refused)
            return $"cannot move to {node}: {refused.Text}";
        var (start, timeout) = (Stopwatch.GetTimestamp(), MoveTimeout + vip.PreemptDelay);
        while ((await GetVipsAsync()).GetValueOrDefault(vip.Name) is var row && row?.Owner != node)
        {
            if (row?.Pin is { Length: > 0 } pin && pin != node)
                return $"the VIP is now pinned to {pin}";
            if (Stopwatch.GetElapsedTime(start) > timeout)
                return $"{node} did not take over within {timeout.TotalSeconds:0} s";
            await Task.Delay(PollInterval);
        }

        return null;
    }

    private async Task<Dictionary<string, AdminMessages.VipRow>> GetVipsAsync() =>
        (await console.Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows.ToDictionary(row => row.Name);

    /// <summary>The outcome for one VIP. The property names are used as keys in the JSON output.</summary>
    /// <param name="Result">passed, failed or skipped.</param>
    internal sealed record ResultRow(string Vip, string Addresses, string Owner, string Successor, string Result, string Detail);
}
