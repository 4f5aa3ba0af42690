using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Host.State;

namespace HaActors.Host.ListedNames;

/// <summary>Stores the listed names, and what this node has last read from their files.</summary>
internal sealed class NameFormat : StateFormat<StoredNames>
{
    public const string FileName = "names.json";
    public const int Version = 1;

    public override string Content => "listed names";

    public override byte[] Encode(StoredNames value) => JsonSerializer.SerializeToUtf8Bytes(value, NameJson.Default.StoredNames);

    public override StoredNames Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, NameJson.Default.StoredNames);
        RequireVersion(stored?.Version, Version);
        RequireValid(stored!.Names, entry => entry is not null);
        RequireValid(stored.Files, file => file is not null && !file.Names.Contains(null));
        return stored;
    }
}

internal sealed record StoredNames(int Version, ListedName[] Names, SeenFile[] Files);

/// <summary>The names of a file that this node has applied to a site.</summary>
internal sealed record SeenFile(string Site, string Path, string[] Names);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredNames))]
internal sealed partial class NameJson : JsonSerializerContext;
