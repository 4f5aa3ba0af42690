using HaActors.Config.Syntax;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads the <c>role</c> and <c>max-lag</c> keys of a check.</summary>
internal static class RoleReader
{
    private const string SingleWriter = "single-writer";
    private const string PreferReplica = "prefer-replica";

    private static readonly Dictionary<string, DatabaseRole> Roles = new()
    {
        ["any"] = DatabaseRole.Any,
        ["primary"] = DatabaseRole.Primary,
        ["replica"] = DatabaseRole.Replica,
        [PreferReplica] = DatabaseRole.Replica,
        ["writable"] = DatabaseRole.Writable,
        [SingleWriter] = DatabaseRole.Primary,
    };

    private static readonly Dictionary<string, bool> KeepsBlockedWriter = new() { ["replace"] = false, ["keep"] = true };

    /// <returns>Null if the check does not query the replication state.</returns>
    public static RoleSettings? Read(Section check, bool isDatabase, FailoverManagerSettings? manager)
    {
        var role = new RoleSettings(check.GetChoice("role", Roles), check.GetDuration("max-lag", TimeSpan.Zero, TimeSpan.FromHours(24)))
        {
            Manager = manager,
            IsSingleWriter = check.Find("role") is ConfigScalar { Text: SingleWriter },
            FallsBackToPrimary = check.Find("role") is ConfigScalar { Text: PreferReplica },
            KeepsBlockedWriter = check.GetChoice("on-blocked-writer", KeepsBlockedWriter),
            MaxLoss = check.GetDuration("max-loss", RoleSettings.DefaultMaxLoss, TimeSpan.FromHours(1)),
        };
        if (ReferenceConf.IsDefault(check.Find("max-lag")))
            role = role.Required == DatabaseRole.Replica ? role with { IsLagAdvisory = true } : role with { MaxLag = TimeSpan.Zero };
        if (isDatabase && role.Required != DatabaseRole.Primary && check.FindOwn("max-loss") is { } maxLoss)
            check.Reading.Fail(maxLoss, "requires role = single-writer or primary, because it applies to the writer of a pair");
        if (!isDatabase || role is { Required: DatabaseRole.Any, MaxLag.Ticks: 0, Manager: null })
            return null;

        if (check.GetScalar("probed-by") is { Text: not "0" } probedBy)
            check.Reading.Fail(probedBy, "must be 0 when role or max-lag is set, so that no node relies on another node's outdated result");
        if (role is { NeedsWrites: true, MaxLag.Ticks: > 0 } && check.FindOwn("max-lag") is { } maxLag)
            check.Reading.Fail(maxLag, "requires role = replica or any, because a primary has no lag");
        return role.NeedsWrites ? role with { MaxLag = TimeSpan.Zero } : role;
    }
}
