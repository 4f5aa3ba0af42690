using HaActors.Net.Common;

namespace HaActors.Net.Traffic;

/// <summary>
/// The number of failures of one kind since failures were last collected, with the ID, method and path of the latest failed request.
/// </summary>
public sealed record FailureCount(FailureKind Kind, long Count, string RequestId, string Request)
{
    /// <summary>The server's own text, for <see cref="FailureKind.IsPhpMessage"/>.</summary>
    public string? Message { get; init; }

    /// <summary>Like <see cref="FailureKind.Explain"/>, with the message.</summary>
    public (string Cause, string Reason) Explain()
    {
        var (cause, reason) = Kind.Explain();
        return (cause, Message is null ? reason : $"{reason} {PrintableText.From(Message.ReplaceLineEndings(" ").Trim())}");
    }
}
