using System.Text.Json.Serialization;
using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>An operator override for one server or frontend. The newest one wins on every node.</summary>
/// <param name="Backend">The server's backend; empty for a frontend.</param>
/// <param name="Name">The name of the server or frontend.</param>
/// <param name="State">ready, drain or maint; <see cref="NoState"/> for the configured state.</param>
/// <param name="Weight">0-256; -1 for the configured weight.</param>
/// <param name="Stamp">Increases with each override of the same object: Unix milliseconds, or the previous stamp plus one.</param>
/// <param name="Node">The originating node.</param>
public sealed record TrafficOverride(string Backend, string Name, string State, int Weight, long Stamp, string Node)
{
    /// <summary>The value of <see cref="Weight"/> that selects the configured weight.</summary>
    public const int AsConfigured = -1;

    /// <summary>The <see cref="State"/> of a server that is disabled in the configuration and has only a weight override.</summary>
    public const string NoState = "configured";

    /// <summary>True if the server is drained only because its node is. Each node derives such entries itself.</summary>
    [JsonIgnore]
    public bool IsNodeDrain { get; init; }

    /// <summary>True if the server's drain waits for its sessions, so that those of a primary are not closed immediately.</summary>
    [JsonIgnore]
    public bool HasGrace { get; init; }

    /// <summary>Null unless the server is a drained one that is or was a canary. Each node derives it itself.</summary>
    [JsonIgnore]
    public CanaryRole? Canary { get; init; }

    /// <summary>The stamp of the last command for the state, which a new weight leaves unchanged.</summary>
    [JsonIgnore]
    public long StateStamp { get; init; }

    /// <summary>Whether an entry received from a peer is usable.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Backend is not null && !string.IsNullOrEmpty(Name) && Node is not null && (AdminStates.Parse(State) is not null || State == NoState)
        && Weight is >= AsConfigured and <= 256 && (Backend.Length > 0 || State is "ready" or "drain");

    [JsonIgnore]
    public (string Backend, string Name) Key => (Backend, Name);

    /// <summary>Whether this override is newer than another for the same object. All nodes reach the same decision.</summary>
    public bool Supersedes(TrafficOverride other) =>
        Stamp != other.Stamp ? Stamp > other.Stamp : string.CompareOrdinal(Node, other.Node) > 0;
}

/// <summary>How a drained server is used during and after <c>server canary</c>.</summary>
/// <param name="Share">Null without a lease. The server then gets no clients, not even sticky ones.</param>
/// <param name="IsLastResort">True if it serves all the same while its backend has no other server.</param>
public sealed record CanaryRole(CanaryShare? Share, bool IsLastResort);
