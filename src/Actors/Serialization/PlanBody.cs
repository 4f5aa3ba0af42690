using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;

namespace HaActors.Actors.Serialization;

/// <summary>The wire format of a plan. Rankings refer to nodes by a one-byte index into a shared table.</summary>
/// <param name="Drains">Null from a node that does not support drains.</param>
/// <param name="Origin">
/// The time of the cluster's first plan, which identifies the series of plans. 0 if the sender's version does not have this field.
/// </param>
internal sealed record PlanBody(
    long Epoch,
    string Leader,
    string[] Nodes,
    PlanBody.Ranking[] Vips,
    Dictionary<string, string> Pins,
    string[]? Drains = null,
    long Origin = 0)
{
    private const int MaxNodes = 256;

    /// <summary>See <see cref="Plan.Members"/>.</summary>
    public string[]? Members { get; init; }

    /// <summary>See <see cref="Plan.MadeAt"/>.</summary>
    public long? MadeAt { get; init; }

    public static PlanBody From(Plan plan)
    {
        var nodes = plan.Rankings.Values.SelectMany(ranking => ranking.Nodes).Distinct().Order(StringComparer.Ordinal).ToArray();
        if (nodes.Length > MaxNodes)
            throw new NotSupportedException($"the plan has {nodes.Length} nodes; the maximum is {MaxNodes}");

        var index = nodes.Select((name, i) => (name, i)).ToDictionary(pair => pair.name, pair => (byte)pair.i);
        return new PlanBody(
            plan.Epoch,
            plan.Leader,
            nodes,
            [
                .. plan.Rankings.Select(pair =>
                    new Ranking(
                        pair.Key,
                        [.. pair.Value.Nodes.Select(name => index[name])],
                        pair.Value.Reason,
                        pair.Value.IsRelief,
                        pair.Value.IsSpared)
                    {
                        Ends = pair.Value.Ends,
                        Awaited = pair.Value.Awaited,
                    }),
            ],
            plan.Pins.ToDictionary(),
            [.. plan.Drains],
            plan.Origin)
        {
            Members = plan.Members?.ToArray(),
            MadeAt = plan.MadeAt,
        };
    }

    /// <summary>Whether no list has a null in it.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Nodes.All(name => name is not null) && Vips.All(vip => vip is not null) && Pins.Values.All(node => node is not null)
        && Drains?.Any(node => node is null) != true && Members?.Any(node => node is null) != true;

    /// <summary>Returns null if an index is outside the node table, a VIP occurs twice, or the epoch is invalid.</summary>
    public Plan? ToPlan()
    {
        if (Epoch < 1
            || Vips.Any(vip => vip.Ranks.Any(rank => rank >= Nodes.Length))
            || Vips.DistinctBy(vip => vip.Name).Count() != Vips.Length)
        {
            return null;
        }

        return new Plan(
            Epoch,
            Leader,
            Vips.ToImmutableSortedDictionary(
                vip => vip.Name,
                vip => new VipRanking([.. vip.Ranks.Select(rank => Nodes[rank])], vip.Reason)
                {
                    IsRelief = vip.IsRelief,
                    IsSpared = vip.IsSpared,
                    Ends = vip.Ends,
                    Awaited = vip.Awaited,
                },
                StringComparer.Ordinal),
            Pins.ToImmutableSortedDictionary(StringComparer.Ordinal))
        {
            Drains = (Drains ?? []).ToImmutableSortedSet(StringComparer.Ordinal),
            Members = Members?.ToImmutableSortedSet(StringComparer.Ordinal),
            Origin = Origin,
            MadeAt = MadeAt,
        };
    }

    /// <summary>One VIP of the plan.</summary>
    internal sealed record Ranking(string Name, byte[] Ranks, string Reason, bool IsRelief = false, bool IsSpared = false)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public OwnerTerm? Ends { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Awaited { get; init; }
    }
}
