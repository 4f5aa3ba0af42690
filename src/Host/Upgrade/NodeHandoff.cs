using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Host.Worker;
using HaActors.Net.Common;
using HaActors.Net.Forwarding;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Upgrade;

namespace HaActors.Host.Upgrade;

/// <summary>
/// Everything that a node passes to the next program of its process. The property names, including those of the nested records, are a
/// format between releases. It is used in both directions, because a program that cannot start passes it back.
/// </summary>
internal sealed record NodeHandoff
{
    /// <summary>Increase it for a change that the previous release cannot ignore. An upgrade from that release is then refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The formats of this record and of <see cref="Proxy"/>, which the trial compares.</summary>
    public static string Formats => $"{CurrentFormat}.{ProxyHandoff.CurrentFormat}";

    public int Format { get; init; } = CurrentFormat;

    /// <summary>The command line of the program that began the upgrade.</summary>
    public required string[] PreviousCommand { get; init; }

    /// <summary>The descriptor of the connection to <c>haactors upgrade</c>; negative if a peer has requested the upgrade.</summary>
    public required int Client { get; init; }

    /// <summary>Why the new program could not start. Set when the handoff returns to the previous program.</summary>
    public string? Failure { get; init; }

    /// <summary>Null unless the new program starts with another configuration.</summary>
    public ClusterFounding? Founding { get; init; }

    /// <summary>The workers and listeners, in their own format.</summary>
    public required string Proxy { get; init; }

    public required int[] ProxyDescriptors { get; init; }

    /// <summary>The backends that had a usable server.</summary>
    public required string[] ServedBackends { get; init; }

    /// <summary>Null if the node has no VIPs.</summary>
    public required RedundancyHandoff? Redundancy { get; init; }

    public required ForwardingHandoff Forwarding { get; init; }

    /// <summary>The descriptor that owns the nftables tables for spread VIPs and moves; negative for none.</summary>
    public required int HandoverTables { get; init; }

    /// <summary>The descriptor that owns the nftables table of bans; negative for none.</summary>
    public required int BanTable { get; init; }

    public required Dictionary<string, TrackEffect> Tracks { get; init; }

    /// <summary>The state of each VIP that the notify programs were last run for.</summary>
    public required Dictionary<string, string> Notified { get; init; }

    /// <summary>Operator commands in the format of their file, which a node without a state folder does not have.</summary>
    public required byte[] Intent { get; init; }

    /// <summary>Bans in the format of their file.</summary>
    public required byte[] Bans { get; init; }

    /// <summary>Null only if there is an obstacle; see <see cref="FindObstacle"/>.</summary>
    public RetainedState? Retained { get; init; }

    /// <summary>Null unless the node has announced a pause to its cluster.</summary>
    public PauseHandoff? Pause { get; init; }

    /// <summary>See <see cref="OwnProgram.FindStartCommand"/>.</summary>
    public string[]? StartCommand { get; init; }

    /// <summary>Identifies the request of a peer, which polls for the result.</summary>
    public Guid Attempt { get; init; }

    public InheritedChildren Children { get; init; } = new([], []);

    [JsonIgnore]
    public int[] NftablesDescriptors =>
        [Redundancy?.Nftables ?? -1, Forwarding.Nftables, HandoverTables, BanTable, .. Pause?.Descriptors ?? []];

    public static NodeHandoff Parse(byte[] json) => JsonSerializer.Deserialize(json, HandoffJson.Default.NodeHandoff)!;

    public static string DescribeTooOld(string program) =>
        $"{program} is of {UnsupportedReleases.Name}, with which this release cannot switch in place; first {UnsupportedReleases.Remedy}";

    /// <summary>Returns why this program cannot take over, or null. The trial sees neither old workers nor a deleted program.</summary>
    public string? FindObstacle()
    {
        var outdated = ProxyHandoff.FromJson(Proxy).Workers.Where(worker => !worker.DeliversMail).ToList();
        if (Retained is null || outdated.Exists(worker => !worker.IsRetired))
            return DescribeTooOld("the running node");
        return outdated.Count == 0
            ? null
            : $"the old worker {outdated[0].Id} is of {UnsupportedReleases.Name}, which this release cannot keep; wait until haactors "
                + "status no longer lists it, or end its connections with haactors lb kill";
    }

    /// <summary>Executes a program and passes this handoff to it. Returns only if it is cancelled.</summary>
    public void PassTo(string[] command, Func<bool> isCancelled) => ProgramSwitch.Execute(
        command,
        [Client, .. ProxyDescriptors, .. NftablesDescriptors, .. Children.Guards.Select(guard => guard.Descriptor)],
        own => JsonSerializer.SerializeToUtf8Bytes(
            this with { Children = own with { Guards = [.. Children.Guards, .. own.Guards] } }, HandoffJson.Default.NodeHandoff),
        isCancelled);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(NodeHandoff))]
internal sealed partial class HandoffJson : JsonSerializerContext;
