using HaActors.Net.Common;

namespace HaActors.Net.Traffic;

/// <summary>
/// The number of failures of one kind since failures were last collected, with the ID, method and path of the latest failed request.
/// </summary>
public sealed record FailureCount(FailureKind Kind, long Count, string RequestId, string Request)
{
    // The explanation is replicated to all nodes.
    private const int MaxShownLength = 600;

    /// <summary>The explanation of a refusal, or PHP's error stream for one request. Null if PHP's text was dropped.</summary>
    public string? Message { get; init; }

    /// <summary>With <c>keep-port</c>, the port of the latest failure; otherwise 0. A port scan must not add a kind for each.</summary>
    public int KeptPort { get; init; }

    /// <summary>For a queue timeout, the slots of the backend that abandoned requests held at the latest failure.</summary>
    public int AbandonedSlots { get; init; }

    /// <summary>Like <see cref="FailureKind.Explain"/>, with the message.</summary>
    public (string Cause, string Reason) Explain()
    {
        var (cause, reason) = Kind.Explain();
        if (Kind.IsPhpMessage && SplitPhpMessages() is [.., var last])
            reason = $"{(Kind.IsProgram ? "The program" : "PHP")} last reported: {last}";
        else if (Message is not null)
            reason = PrintableText.From(Message);
        else if (AbandonedSlots > 0)
            reason += $" Abandoned requests, whose clients had left, held {AbandonedSlots} of the slots. See haactors lb sessions.";
        return (cause, string.Concat(reason.EnumerateRunes().Take(MaxShownLength)));
    }

    /// <summary>Returns each message in PHP's error stream as one printable line.</summary>
    public string[] SplitPhpMessages() =>
    [
        .. (Message ?? "").Split("PHP message: ")
            .Select(text => PrintableText.From(text.ReplaceLineEndings(" ").Trim().TrimEnd(';')))
            .Where(text => text.Length > 0),
    ];
}
