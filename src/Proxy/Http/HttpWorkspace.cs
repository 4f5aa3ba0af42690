using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Log;
using HaActors.Proxy.Top;

namespace HaActors.Proxy.Http;

/// <summary>
/// Objects that all sessions of a loop share, such as parsed heads and log text. Sharing is possible because each object is needed for only
/// one message at a time. Used by one thread.
/// </summary>
internal sealed class HttpWorkspace(EventLoop loop, UrlHistory urls)
{
    private readonly EventLoop _loop = loop;

    public ResponseHead Response { get; } = new();

    public DateHeaderCache Date { get; } = new();

    public PhpRequestWriter Php => field ??= new PhpRequestWriter(_loop);

    public WaitingRoomGate WaitingRoom => field ??= new WaitingRoomGate(_loop);

    public UrlHistory Urls => urls;

    public TopRecorder Top { get; } = new();

    /// <summary>The texts of the requests that will be logged.</summary>
    public LoopPool<RequestLogText> LogTexts { get; } = new(loop, RequestLogText.UsualLength, () => new RequestLogText());
}
