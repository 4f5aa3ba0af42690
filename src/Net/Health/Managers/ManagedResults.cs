using HaActors.Net.Common;

namespace HaActors.Net.Health.Managers;

/// <summary>Adds a failover manager's opinion to the result of a database's own probe.</summary>
internal static class ManagedResults
{
    public static ProbeResult Confirm(this ProbeResult own, string manager) => own.Ok
        ? own.Annotate(ManagerOpinion.Confirmed, ProbeResult.ConfirmedBy + manager)
        : own with { Manager = ManagerOpinion.Confirmed };

    public static ProbeResult Deny(this ProbeResult own, ManagerOpinion opinion, string reason) => own switch
    {
        { Ok: true } => own.Annotate(opinion, reason) with { Code = ProbeCode.L7ROLE, Primary = null },
        { Code: ProbeCode.L7ROLE } => own,
        _ => own with { Manager = opinion, Late = LateResponse.None },
    };

    /// <summary>For a manager that gives no decision. A server that fails or has the other role needs none.</summary>
    public static ProbeResult LeaveUnconfirmed(this ProbeResult own, ManagerOpinion opinion, string reason) =>
        own.Ok ? own.Annotate(opinion, reason) : own;

    /// <summary>For a server that runs, but whose role neither it nor its manager has reported.</summary>
    public static ProbeResult AssumeRole(this ProbeResult own) =>
        own with { Code = ProbeCode.L7OK, Detail = "role unknown", IsRoleAssumed = true, IsUnconfirmed = true };

    private static ProbeResult Annotate(this ProbeResult own, ManagerOpinion opinion, string text) =>
        own with { Manager = opinion, Detail = ProbeText.Shorten($"{own.Detail}; {text}") };
}
