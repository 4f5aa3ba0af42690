using HaActors.Net.Proxy.Log;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// Objects that all sessions of a loop share, such as parsed heads and log text. Sharing is possible because each object is needed for only
/// one message at a time. Used by one thread.
/// </summary>
internal sealed class HttpWorkspace
{
    private const int MaxPooledLogTexts = 256;

    private readonly Stack<RequestLogText> _logTexts = new(MaxPooledLogTexts);

    public ResponseHead Response { get; } = new();

    public DateHeaderCache Date { get; } = new();

    /// <summary>Rents a buffer for a request that will be logged.</summary>
    public RequestLogText RentLogText() => _logTexts.TryPop(out var text) ? text : new RequestLogText();

    public void Return(RequestLogText text)
    {
        if (_logTexts.Count < MaxPooledLogTexts)
            _logTexts.Push(text);
    }
}
