using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>Imports <c>vrrp_sync_group</c> as <c>together</c>, and copies the group's settings to each of its instances.</summary>
internal sealed class SyncGroupImport
{
    private readonly KeepalivedBlock _group;
    private readonly bool _keepsWeights;

    public SyncGroupImport(KeepalivedBlock group, ImmutableArray<KeepalivedBlock> all, ImportWarnings warnings)
    {
        _group = group;
        // The names may be on one line or several.
        var isDefined = group.Inner.Where(inner => inner.Keyword == "group").SelectMany(inner => inner.Inner)
            .SelectMany(line => line.Head.Consume().Words)
            .ToLookup(name => all.Any(block => block.Keyword == "vrrp_instance" && block.Head[1] == name));
        Members = [.. isDefined[true]];
        foreach (var name in isDefined[false])
            warnings.AddNeedsAction(group.Head, name, "not imported: no vrrp_instance has this name. keepalived also ignores the member.");
        group.Head.Consume(2);
        group.Consume("group", 1);
        _keepsWeights = (group.Consume("sync_group_tracking_weight", 1) ?? group.Consume("global_tracking", 1)) is not null;
    }

    public ImmutableArray<string> Members { get; }

    /// <summary>
    /// Returns the sync group if this instance is its first member; otherwise null. The group's notify programs must run only once, so they
    /// are attached to that member.
    /// </summary>
    public KeepalivedBlock? GetGroupIfFirstMember(KeepalivedBlock instance) => instance.Head[1] == Members[0] ? _group : null;

    /// <summary>
    /// True if keepalived ignores the weights in this block of tracks because the block belongs to a member of the group. Weights in the
    /// group's own track blocks always apply.
    /// </summary>
    public bool IgnoresWeightsOf(KeepalivedBlock tracks) => !_keepsWeights && !_group.Inner.Contains(tracks);

    /// <summary>Keeps a VIP on the same node as the VIPs of the other instances.</summary>
    public void WriteGroupMembership(HoconBlock vip)
    {
        if (Members.Length > 1)
            vip.Set("together", ImportNames.Sanitize(_group.Head[1]), _group.Head);
    }

    /// <summary>The group's lines that also apply to its instances.</summary>
    public IEnumerable<KeepalivedBlock> InheritedBlocks =>
        _group.Inner.Where(inner => inner.Keyword is "track_script" or "track_interface" or "track_file" or "track_process" or "track_bfd");
}
