using HaActors.Proxy.Core;

namespace HaActors.Proxy.Http;

/// <summary>The state that mode http keeps for each loop.</summary>
internal static class HttpLoopExtensions
{
    extension(EventLoop loop)
    {
        public HttpWorkspace Messages => loop.Layers.Get<HttpWorkspace>();

        public LoopPool<Http2ClientConnection> Http2Clients => loop.Layers.Get<LoopPool<Http2ClientConnection>>();
    }
}
