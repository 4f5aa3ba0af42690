namespace HaActors.Proxy.Backends;

/// <summary>Server-side timeouts in milliseconds: the backend's value if it is set, otherwise the frontend's.</summary>
internal static class ExchangeTimeouts
{
    public static long ConnectTimeout(this Exchange exchange) =>
        ToMilliseconds(exchange.Backend!.Settings.Timeouts.Connect) is > 0 and var own
            ? own
            : ToMilliseconds(exchange.Session.Timeouts.Connect);

    public static long ServerTimeout(this Exchange exchange) =>
        ToMilliseconds(exchange.Backend!.Settings.Timeouts.Server) is > 0 and var own
            ? own
            : ToMilliseconds(exchange.Session.Timeouts.Server);

    /// <summary>Returns 0 if no separate tunnel timeout is configured.</summary>
    public static long TunnelTimeout(this Exchange exchange) =>
        ToMilliseconds(exchange.Backend!.Settings.Timeouts.Tunnel) is > 0 and var own
            ? own
            : ToMilliseconds(exchange.Session.Timeouts.Tunnel);

    private static long ToMilliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;
}
