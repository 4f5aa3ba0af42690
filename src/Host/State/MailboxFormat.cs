using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;

namespace HaActors.Host.State;

/// <summary>Stores the placement of mail users, so that a restart of all nodes sends nobody back to a failed server.</summary>
internal sealed class MailboxFormat : StateFormat<StoredMailboxes>
{
    private const int Version = 1;

    public override string Content => "moves of mail users";

    public override byte[] Encode(StoredMailboxes value)
    {
        var rules = value.Rules is null ? null : RulesCodec.Encode(value.Rules);
        // Release 0.12 cannot decode rules that ignore the domain. It finds no placement in the file, and makes a new one.
        var file = value.Rules is { IgnoresDomain: true }
            ? new MailboxFile(Version, value.Offer, null, null) { ByName = new(value.Placement, rules) }
            : new MailboxFile(Version, value.Offer, value.Placement, rules);
        file = file with { MapDomains = value.MapDomains, LacksMap = value.LacksMap };
        return JsonSerializer.SerializeToUtf8Bytes(file, StateJson.Default.MailboxFile);
    }

    public override StoredMailboxes Decode(byte[] bytes)
    {
        var file = JsonSerializer.Deserialize(bytes, StateJson.Default.MailboxFile);
        RequireVersion(file?.Version, Version);
        var (placement, encoded) = file!.ByName ?? new(file.Placement, file.Rules);
        if (file.Offer?.IsValid() == false || placement?.IsValid() == false)
            throw new InvalidDataException("the placement is invalid");
        if (placement is null)
            return new StoredMailboxes(file.Offer, null, null);
        return encoded is not null && RulesCodec.Digest(encoded) == placement.Rules.Digest && RulesCodec.Decode(encoded) is { } rules
            ? new StoredMailboxes(file.Offer, placement, rules) { MapDomains = file.MapDomains, LacksMap = file.LacksMap }
            : throw new InvalidDataException("the rules are damaged");
    }

    public override bool NeedsFile(StoredMailboxes value) => value.Offer is not null;
}

internal sealed record MailboxFile(int Version, RulesOffer? Offer, MailboxPlacement? Placement, byte[]? Rules)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoredPlacement? ByName { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? MapDomains { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksMap { get; init; }
}

internal sealed record StoredPlacement(MailboxPlacement? Placement, byte[]? Rules);
