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

    public override byte[] Encode(StoredMailboxes value) => JsonSerializer.SerializeToUtf8Bytes(
        new MailboxFile(Version, value.Offer, value.Placement, value.Rules is null ? null : RulesCodec.Encode(value.Rules)),
        MailboxJson.Default.MailboxFile);

    public override StoredMailboxes Decode(byte[] bytes)
    {
        var file = JsonSerializer.Deserialize(bytes, MailboxJson.Default.MailboxFile);
        RequireVersion(file?.Version, Version);
        if (file!.Offer?.IsValid() == false || file.Placement?.IsValid() == false)
            throw new InvalidDataException("the placement is invalid");
        if (file.Placement is null)
            return new StoredMailboxes(file.Offer, null, null);
        var encoded = file.Rules ?? [];
        return RulesCodec.Digest(encoded) == file.Placement.Rules.Digest && RulesCodec.Decode(encoded) is { } rules
            ? new StoredMailboxes(file.Offer, file.Placement, rules)
            : throw new InvalidDataException("the rules are damaged");
    }

    public override bool NeedsFile(StoredMailboxes value) => value.Offer is not null;
}

internal sealed record MailboxFile(int Version, RulesOffer? Offer, MailboxPlacement? Placement, byte[]? Rules);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(MailboxFile))]
internal sealed partial class MailboxJson : JsonSerializerContext;
