using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Config.Nodes;
using HaActors.Config.Values;

namespace HaActors.Host.State;

/// <summary>The nodes of a cluster, running or not, as one node knows them. Property names are JSON keys on disk.</summary>
/// <param name="Seeds">The value of <c>ha.cluster.seeds</c>.</param>
/// <param name="Members">The nodes that were seen, oldest first.</param>
/// <param name="Removed">The seeds that were forgotten, or whose name now has another address.</param>
internal sealed record MemberList(
    int Version, string Cluster, ImmutableArray<string> Seeds, ImmutableArray<KnownMember> Members, ImmutableArray<string> Removed)
{
    public const int CurrentVersion = 1;

    public const string RetirementNotice = "this node was removed from its cluster by haactors leave or node forget, and serves nothing. "
        + $"To add it again, use haactors invite and join; in a cluster of copied files, delete {Enrollment.FileName} in the state folder.";

    // Bounds the list in a cluster whose machines get a new name and address at each start.
    public const int MaxMembers = 64;

    /// <summary>Null unless this node has invited, joined or run a revision.</summary>
    public Enrollment? Self { get; init; }

    /// <summary>The host name under which this node became a member, if its file sets none. <see cref="Self"/> takes precedence.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// The stamp of the last <see cref="Removal"/> of this node's name that preceded its admission, or 0. Null from a join or restore until
    /// the first contact with another node.
    /// </summary>
    public long? AdmittedAfter { get; init; }

    /// <summary>True if this node has left for good, or has learned that it was forgotten.</summary>
    public bool IsRetired { get; init; }

    [JsonIgnore]
    public bool NeedsFile => DiffersFromSeeds || Self is not null || Name is not null || IsRetired;

    /// <summary>The endpoints of the members. Empty for a node that has no seeds and is alone.</summary>
    [JsonIgnore]
    public IEnumerable<string> Endpoints => Seeds.IsEmpty && Members.Length == 1 ? [] : Members.Select(member => member.Endpoint);

    [JsonIgnore]
    public bool DiffersFromSeeds => !Removed.IsEmpty || Endpoints.Except(Seeds).Any();

    public static MemberList Create(string cluster) => new(CurrentVersion, cluster, [], [], []);

    /// <summary>
    /// A node that is deleted from the seeds is no longer expected, unless it is seen again. A member's file without seeds deletes none.
    /// </summary>
    public MemberList WithSeeds(ImmutableArray<string> seeds) => Self is not null && seeds.IsEmpty ? this : this with
    {
        Seeds = seeds,
        Members = Members.RemoveAll(member => Seeds.Contains(member.Endpoint) && !seeds.Contains(member.Endpoint)),
        Removed = [.. Removed.Intersect(seeds)],
    };

    /// <param name="running">The current members.</param>
    /// <param name="failed">The nodes that the cluster lists as down, which this node may never have seen.</param>
    /// <param name="forgotten">The endpoints of <c>node forget</c>.</param>
    public MemberList Observe(IReadOnlyList<KnownMember> running, IEnumerable<KnownMember> failed, IEnumerable<string> forgotten)
    {
        var present = running.Select(member => member.Endpoint).ToList();
        var gone = forgotten.Concat(Removed).Except(present).ToHashSet();
        var known = Members.Union(failed).ToList();
        var current = running.Concat(known.Where(member => !gone.Contains(member.Endpoint)))
            .DistinctBy(member => member.Endpoint).DistinctBy(member => member.Name).ToList();
        gone.UnionWith(known.Select(member => member.Endpoint).Except(current.Select(member => member.Endpoint)));
        var evicted = current.Except(running).Take(current.Count - MaxMembers);
        return this with { Members = [.. known.Intersect(current).Union(current).Except(evicted)], Removed = [.. Seeds.Intersect(gone)] };
    }

    public bool IsSameAs(MemberList other) =>
        Seeds.SequenceEqual(other.Seeds) && Members.SequenceEqual(other.Members) && Removed.SequenceEqual(other.Removed)
        && this == other with { Seeds = Seeds, Members = Members, Removed = Removed };
}

/// <summary>Stores the members. There is no file while the node's own file says the same.</summary>
internal sealed class MemberFormat : StateFormat<MemberList>
{
    public override string Content => "members";

    /// <summary>Returns null for damaged content.</summary>
    public static MemberList? TryDecode(byte[] bytes)
    {
        try
        {
            return new MemberFormat().Decode(bytes);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            return null;
        }
    }

    public override bool NeedsFile(MemberList value) => value.NeedsFile;

    public override byte[] Encode(MemberList value) => JsonSerializer.SerializeToUtf8Bytes(value, StateJson.Default.MemberList);

    public override MemberList Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.MemberList);
        RequireVersion(stored?.Version, MemberList.CurrentVersion);
        var endpoints = stored!.Members.Select(member => member?.Endpoint).Concat(stored.Seeds);
        return endpoints.All(endpoint => endpoint is not null && Endpoints.TryParseAddressPort(endpoint, out _))
            && (stored.Self is null || IPAddress.TryParse(stored.Self.Address, out _))
            ? stored
            : throw new InvalidDataException("the address of a member is invalid");
    }
}
