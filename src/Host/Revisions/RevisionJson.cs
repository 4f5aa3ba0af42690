using System.Text.Json;

namespace HaActors.Host.Revisions;

/// <summary>The encoding of revisions on disk and between nodes.</summary>
internal static class RevisionJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static byte[] Encode<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    /// <param name="name">Names the data in the error message.</param>
    public static T Decode<T>(byte[] json, string name)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json, Options) ?? throw new JsonException();
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw CreateUnreadableError(name);
        }
    }

    public static RevisionException CreateUnreadableError(string name) => new($"{name} is damaged or was written by a newer release");
}
