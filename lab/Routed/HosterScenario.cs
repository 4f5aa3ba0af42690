using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using static HaActors.Lab.Routed.RoutedSite;

namespace HaActors.Lab.Routed;

/// <summary><c>./ha lab hoster</c>: the provider's route follows the owner through moves, partitions, crashes and API faults.</summary>
/// <param name="isShort">True for the test variant: fewer steps, slow adverts for a busy machine, and no time limits.</param>
internal sealed class HosterScenario(ScenarioReporter reporter, RoutedSite site, HosterApi api, bool isShort)
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromSeconds(3);

    public static void Run(ScenarioReporter reporter, RoutedSite site, bool isShort)
    {
        using var api = new HosterApi(Router, RouterAddress, Router, site.Nodes, [Vip]);
        new HosterScenario(reporter, site, api, isShort).RunSteps();
    }

    private void RunSteps()
    {
        reporter.Step("start");
        Configure("");
        foreach (var node in site.Nodes)
            node.Start();
        site.AwaitService(reporter);

        RunPlannedMoves();
        foreach (var seconds in isShort ? [0] : (int[])[1, 4, 8])
            RunPartition(TimeSpan.FromSeconds(seconds));
        if (!isShort)
        {
            RunLateClaim();
            ReversePlannedMove();
            foreach (var fault in Enum.GetValues<ApiFault>())
                CrashOwner(fault);
        }

        MoveDuringOutage();
        StopOwnerGracefully();
        BlockAddress();
        reporter.Check(site.Nodes.All(node => !File.ReadAllText(node.Log).Contains(HosterApi.Token)), "no log shows the token");
    }

    private void RunPlannedMoves()
    {
        reporter.Step("planned moves through all nodes and back");
        api.Delay = _ => Task.Delay(isShort ? RoundTrip / 3 : RoundTrip);
        var owner = site.AwaitService(reporter);
        CheckNoLoss(reporter, lifetime: null, () =>
        {
            foreach (var _ in site.Nodes)
            {
                site.MoveVip(reporter, site.NextNodeAfter(owner));
                owner = site.AwaitService(reporter);
            }
        });
        reporter.Await(MaxWait, "only the owner accepts the address", () => !site.Nodes.Any(IsDraining));
        owner.Pbm("vip", "release", "-vip", "web");
    }

    private void RunPartition(TimeSpan length)
    {
        reporter.Step($"partition of {length.TotalSeconds} s after a competing claim");
        CutOffOwner();
        Thread.Sleep(length);
        Heal();
        AwaitAgreement();
    }

    private void RunLateClaim()
    {
        reporter.Step("a competing claim finishes after the partition");
        var (delay, finish, owner) = (api.Delay, new TaskCompletionSource(), site.AwaitService(reporter));
        site.MoveVip(reporter, owner);
        api.Delay = node => node == owner ? delay(node) : finish.Task;
        CutOffOwner();
        Heal();
        site.AwaitService(reporter);
        api.Delay = delay;
        finish.SetResult();
        reporter.Require(MaxWait, "the late claim takes the route", () => site.NextHop != owner);
        AwaitAgreement();
        owner.Pbm("vip", "release", "-vip", "web");
    }

    private void ReversePlannedMove()
    {
        reporter.Step("a planned move is reversed before the provider has switched");
        var (delay, finish, owner) = (api.Delay, new TaskCompletionSource(), site.AwaitService(reporter));
        api.Delay = node => node == owner ? delay(node) : finish.Task;
        CheckNoLoss(reporter, lifetime: null, () =>
        {
            site.MoveVip(reporter, site.NextNodeAfter(owner));
            reporter.Require(MaxWait, "the new owner claims the address", () => !api.IsIdle);
            site.MoveVip(reporter, owner);
            site.AwaitService(reporter);
            Thread.Sleep(RoundTrip);
            finish.SetResult();
            reporter.Require(MaxWait, "the late claim takes the route", () => site.NextHop != owner);
            reporter.Check(LabSite.Fetch(Vip) is not null && site.NextHop != owner, "a client is served before the route returns");
            site.AwaitService(reporter);
        });
        api.Delay = delay;
        reporter.Await(MaxWait, "only the owner accepts the address", () => !site.Nodes.Any(IsDraining));
        owner.Pbm("vip", "release", "-vip", "web");
    }

    private void CrashOwner(ApiFault fault)
    {
        reporter.Step($"the owner is killed, API fault: {fault}");
        var owner = site.AwaitService(reporter);
        api.Fault = fault;
        owner.Kill();
        if (fault != ApiFault.None)
            AwaitUnserved(site.NextNodeAfter(owner), "provider hoster has not confirmed");
        Thread.Sleep(fault == ApiFault.None ? TimeSpan.Zero : RoundTrip);
        api.Fault = ApiFault.None;
        AwaitAgreement(killed: owner);
        owner.Start();
    }

    private void MoveDuringOutage()
    {
        reporter.Step("planned move and reload during an API outage");
        var from = site.AwaitService(reporter);
        var to = site.NextNodeAfter(from);
        // A move is refused once its target has seen the outage, and the target may still be polling after its last claim.
        api.StartOutageAtNextClaim();
        site.MoveVip(reporter, to);
        AwaitUnserved(from, "HTTP 503");
        reporter.Check(from.Pbm("vip", "explain", "-vip", "web").Output.Contains("has not confirmed"), "vip explain names the cause");
        Reload("ha.vips.web.garp-repeat = 4");
        // Wait for the time after which a previous owner without connections would normally release the address. With a provider, the
        // previous owner must still have the address afterwards, because the route has not moved.
        Thread.Sleep(TimeSpan.FromSeconds(2));
        reporter.Await(MaxWait, "the previous owner still serves", () => site.NextHop == from && LabSite.Fetch(Vip) is not null);
        api.Fault = ApiFault.None;
        AwaitAgreement();
        reporter.Await(MaxWait, "only the owner accepts the address", () => !site.Nodes.Any(IsDraining));
    }

    private void StopOwnerGracefully()
    {
        reporter.Step("the owner stops");
        var owner = site.AwaitService(reporter);
        CheckNoLoss(reporter, TimeSpan.FromSeconds(1), () => reporter.Check(owner.Stop() == 0, "it exits with status 0"));
    }

    private void BlockAddress()
    {
        reporter.Step("the provider blocks the address");
        api.IsBlocked = true;
        Reload("ha.providers.hoster.interval = 1s");
        AwaitUnserved(site.Nodes.First(node => node.IsRunning), "is blocked");
    }

    private void CutOffOwner()
    {
        var (owner, claims) = (site.AwaitService(reporter), api.Claims);
        site.Partition(owner);
        reporter.Require(MaxWait, "another node claims the address", () => api.Claims > claims);
    }

    /// <param name="killed">A node that may still have the address but does not count as its owner.</param>
    private void AwaitAgreement(LabNode? killed = null)
    {
        var took = reporter.Require(MaxWait, "route and owner agree", () =>
            api.IsIdle && site.Owner is { } node && node != killed && site.NextHop == node);
        reporter.RecordMeasurement($"agreement after {took.TotalSeconds:0.0} s");
        if (!isShort)
            reporter.CheckDuration(took, 2 * RoundTrip, "they agree");
    }

    private void AwaitUnserved(LabNode node, string cause) => reporter.Require(MaxWait, $"status and metrics show: {cause}", () =>
        node.ShowTable("status").Select(row => row["text"]).ToList() is var status
        && status.Exists(text => text.StartsWith("0 of 1 ", StringComparison.Ordinal)) && status.Exists(text => text.Contains(cause))
        && PageReader.Read(node.Name, LabNode.PagesPort, "/metrics")?.Contains("haactors_vip_routed{vip=\"web\"} 0") == true);

    private void Configure(string settings) =>
        site.Configure($"{api.Config}ha.vip-defaults.advert-interval = {(isShort ? "1s" : "100ms")}\n{settings}");

    private void Reload(string settings)
    {
        Configure(settings);
        foreach (var node in site.Nodes.Where(node => node.IsRunning))
            LabNative.Signal(node.ProcessId, LabNative.SigHangUp);
    }
}
