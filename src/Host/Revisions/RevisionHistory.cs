using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace HaActors.Host.Revisions;

/// <summary>A configuration that was applied to the cluster. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Stamp">Milliseconds since 1970, and always greater than the stamp of the previous revision.</param>
/// <param name="Bundle">The id of its <see cref="ConfigBundle"/>. Empty if every node uses its own file.</param>
internal sealed record Revision(int Number, long Stamp, string Bundle, string Node, string Issuer, string Comment)
{
    /// <summary>The state before the first <c>config apply</c>.</summary>
    public static readonly Revision OwnFiles = new(0, 0, "", "", "", "");

    /// <summary>
    /// Whether this revision is newer than the other. The order is total, so all nodes choose the same revision after a partition. The
    /// later timestamp wins, as it does for operator commands such as drains and pins.
    /// </summary>
    public bool Supersedes(Revision other) => Stamp != other.Stamp ? Stamp > other.Stamp : string.CompareOrdinal(Node, other.Node) > 0;
}

/// <summary>The committed revisions, oldest first.</summary>
internal sealed record RevisionHistory(int Format, ImmutableArray<Revision> Revisions)
{
    public const int CurrentFormat = 1;

    public static readonly RevisionHistory Empty = new(CurrentFormat, []);

    [JsonIgnore]
    public Revision Head => Revisions.LastOrDefault(Revision.OwnFiles);

    /// <summary>The ids of all bundles, newest first.</summary>
    [JsonIgnore]
    public IEnumerable<string> Bundles => Revisions.Reverse().Select(revision => revision.Bundle).Where(id => id.Length > 0).Distinct();

    public Revision? Find(int number) => number == 0 ? Revision.OwnFiles : Revisions.LastOrDefault(revision => revision.Number == number);

    public RevisionHistory WithRevision(Revision next, int keep) => this with { Revisions = [.. Revisions.Append(next).TakeLast(keep)] };
}

/// <summary>A step of a configuration change has failed. The message is for the operator.</summary>
internal sealed class RevisionException(string message) : Exception(message)
{
    public static void ThrowIfAny<T>(IEnumerable<T> errors)
    {
        if (string.Join('\n', errors) is { Length: > 0 } message)
            throw new RevisionException(message);
    }

    /// <summary>True for failures that come from the configuration, a peer or the disk, rather than from a bug.</summary>
    public static bool IsExpected(Exception e) => e is RevisionException or IOException or UnauthorizedAccessException;
}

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
