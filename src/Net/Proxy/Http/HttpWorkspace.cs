using HaActors.Net.Model;
using HaActors.Net.Proxy.Compressors;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// Objects that all sessions of a loop share, such as parsed heads and log text. Sharing is possible because each object is needed for only
/// one message at a time. Used by one thread.
/// </summary>
/// <param name="maxHeadLength">In bytes.</param>
internal sealed class HttpWorkspace(int maxHeadLength) : IDisposable
{
    private const int MaxPooledLogTexts = 256;
    private const int MaxPooledEncoders = 256;

    private readonly Stack<RequestLogText> _logTexts = new(MaxPooledLogTexts);
    private readonly Stack<BodyEncoder> _encoders = new(MaxPooledEncoders);

    public RequestHead Request { get; } = new(maxHeadLength);

    public ResponseHead Response { get; } = new();

    /// <summary>The changes that rules have made to the current message.</summary>
    public MessageChanges Changes { get; } = new(maxHeadLength);

    /// <summary>Scratch buffer for the output of converters while a rule condition is evaluated.</summary>
    public byte[] ConditionBuffer { get; } = new byte[maxHeadLength];

    public DateHeaderCache Date { get; } = new();

    public SharedCompressors Compressors { get; } = new();

    /// <summary>Rents a buffer for a request that will be logged.</summary>
    public RequestLogText RentLogText() => _logTexts.TryPop(out var text) ? text : new RequestLogText();

    public void Return(RequestLogText text)
    {
        if (_logTexts.Count < MaxPooledLogTexts)
            _logTexts.Push(text);
    }

    /// <summary>Rents an encoder for a response body.</summary>
    /// <param name="headLength">See <see cref="BodyEncoder.Begin"/>.</param>
    public BodyEncoder RentEncoder(EventLoop loop, ContentCoding coding, int headLength)
    {
        var encoder = _encoders.TryPop(out var known) ? known : new BodyEncoder(loop);
        encoder.Begin(coding, headLength);
        return encoder;
    }

    public void Return(BodyEncoder encoder)
    {
        if (_encoders.Count < MaxPooledEncoders)
            _encoders.Push(encoder);
    }

    /// <summary>Frees unmanaged memory.</summary>
    public void Dispose() => Compressors.Dispose();
}
