using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Http;

namespace HaActors.Proxy.Http3;

/// <summary>One request of an HTTP/3 client, processed like any other. Reused for successive requests.</summary>
internal sealed class Http3Request(Http3LoopState shared) : HttpSession(shared.Loop)
{
    public void Start(QuicSession owner, Http3Stream stream) => BeginStream(owner, stream);

    protected override void Release(SessionOutcome outcome) => shared.Requests.Return(this);
}
