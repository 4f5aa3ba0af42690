using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Pipeline;

/// <summary>A response head while it passes the stages. Valid only during <see cref="RequestStage.OnResponse"/>.</summary>
internal ref struct ResponseEditor(ResponseHead head, ReadOnlySpan<byte> bytes, Span<byte> output)
{
    /// <summary>The head for the client, up to its status line. A stage may append fields, which rules do not see.</summary>
    public HeadWriter Writer = new(output);

    /// <summary>The received head. Its fields are forwarded unless they are marked as dropped.</summary>
    public readonly ResponseHead Head => head;

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    /// <summary>The changes that response rules have made; null if none has run.</summary>
    public MessageChanges? Changes { get; set; }

    /// <summary>True once a rule has responded instead. The client then gets <see cref="RequestContext.Response"/>.</summary>
    public bool IsReplaced { get; set; }
}
