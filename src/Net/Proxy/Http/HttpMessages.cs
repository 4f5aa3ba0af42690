using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy.Http;

/// <summary>What the sessions of a loop need for one message at a time, and therefore share: its parsed head, and notes of it for the log. Used by one thread.</summary>
/// <param name="longestHead">In bytes.</param>
internal sealed class HttpMessages(int longestHead) : IDisposable
{
    private const int KeptNotes = 256;
    private const int KeptEncoders = 256;

    private readonly Stack<RequestNote> _notes = new(KeptNotes);
    private readonly Stack<BodyEncoder> _encoders = new(KeptEncoders);

    public RequestHead Request { get; } = new(longestHead);

    public ResponseHead Response { get; } = new();

    /// <summary>What rules make of the message that the loop works on.</summary>
    public MessageChanges Changes { get; } = new(longestHead);

    public DateLine Date { get; } = new();

    public SharedCompressors Compressors { get; } = new();

    /// <summary>For a request that will be logged.</summary>
    public RequestNote RentNote() => _notes.TryPop(out var note) ? note : new RequestNote();

    public void Return(RequestNote note)
    {
        if (_notes.Count < KeptNotes)
            _notes.Push(note);
    }

    /// <summary>For the body of an answer.</summary>
    /// <param name="headLength">As <see cref="BodyEncoder.Begin"/>.</param>
    public BodyEncoder RentEncoder(EventLoop loop, ContentCoding coding, int headLength)
    {
        var encoder = _encoders.TryPop(out var known) ? known : new BodyEncoder(loop);
        encoder.Begin(coding, headLength);
        return encoder;
    }

    public void Return(BodyEncoder encoder)
    {
        if (_encoders.Count < KeptEncoders)
            _encoders.Push(encoder);
    }

    /// <summary>Frees what is not in the garbage collector's heap.</summary>
    public void Dispose() => Compressors.Dispose();
}
