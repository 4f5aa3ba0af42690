namespace HaActors.Host.Revisions;

/// <summary>What it takes to apply one difference between a node's file and the cluster's. Each member includes the earlier ones.</summary>
internal enum MergeConsent
{
    /// <summary>It is the operator's change.</summary>
    None,

    /// <summary>The file may be stale, unless all nodes have it.</summary>
    SameOnAllNodes,

    /// <summary>It brings back a revoked entry or repeats a rolled-back removal, perhaps on purpose.</summary>
    Explicit,

    /// <summary>The file is merely stale, so only <c>config publish FILE</c> applies it.</summary>
    WholeFile,
}

/// <summary>The rules of the merge. The first matching row decides. The results are frozen by the records in tests/Records.</summary>
internal static class MergeTable
{
    public static MergeConsent Decide(EntryFacts entry) => entry switch
    {
        { Change: LocalChange.Removed } => MergeConsent.None,

        // The operator may have corrected another line and still mean this removal, or may not know of the rollback.
        { Change: LocalChange.Absent, IsSuperseded: false, IsReload: true, IsUser: false, RepeatsOwnChange: true } => MergeConsent.Explicit,
        { Change: LocalChange.Absent, IsSuperseded: false, IsOverridden: false } => MergeConsent.WholeFile,
        { Change: not LocalChange.NotInNewFile, RepeatsDeployment: true } => MergeConsent.None,

        // Hashes are salted, so a file that shares one is a copy, and not from htpasswd -c.
        { Change: LocalChange.NotInNewFile, SharesEntry: true, IsLogComplete: true, IsKeyLogged: false } => MergeConsent.None,
        // The password of a user whom this node never had would be lost.
        { Change: LocalChange.Absent or LocalChange.NotInNewFile, IsUser: true } => MergeConsent.SameOnAllNodes,

        { Change: LocalChange.InNewFile, IsRevoked: true, IsKeyInCluster: true, IsFirstFile: true } => MergeConsent.WholeFile,
        { Change: LocalChange.InNewFile, IsRevoked: true } => MergeConsent.Explicit,
        { Change: LocalChange.InNewFile, IsKeyInCluster: false, IsKeyLogged: true } => MergeConsent.SameOnAllNodes,
        { Change: LocalChange.InNewFile, IsLogComplete: false } => MergeConsent.SameOnAllNodes,

        // A checkout may be outdated, or may revert the commit that another node has deployed.
        { Change: LocalChange.Kept, IsKeyInCluster: false, IsOverridden: true } => MergeConsent.Explicit,
        { Change: LocalChange.Kept } => MergeConsent.WholeFile,

        { Change: LocalChange.Added or LocalChange.Rewritten, MayMissRevocation: true } => MergeConsent.Explicit,
        // A new password is no decision to admit a user whom another node has deleted.
        { Change: LocalChange.Rewritten, IsKeyInCluster: false } => MergeConsent.SameOnAllNodes,

        _ => MergeConsent.None,
    };
}
