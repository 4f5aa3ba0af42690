using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// The closed UDP ports of one host, which all its checks share. After a burst of six, Linux sends each address one "port unreachable" a
/// second (net.ipv4.icmp_ratelimit). A port therefore counts as closed until it stays silent at a time when the host could have sent that
/// error. Closed ports take turns, which leaves errors for the ports that close later. Thread-safe.
/// </summary>
internal sealed class ClosedUdpPorts(TimeProvider time)
{
    private const int Burst = 6;

    // Half of the burst, because concurrent probes may not have recorded their errors yet.
    private const int ManyPorts = Burst / 2;

    private static readonly TimeSpan ErrorInterval = TimeSpan.FromMilliseconds(1100);

    // Clients of an unchecked port can take all errors for ever. A restarted server must return nevertheless.
    private static readonly TimeSpan MaxDeferral = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Port> _ports = [];
    private long _errorAt;

    /// <summary>Held during the probe of a closed port, because its result decides whether the next one may be tested.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    /// <summary>True if the checks themselves may just have used up the burst.</summary>
    public bool IsExhausted
    {
        get
        {
            lock (_lock)
                return _ports.Count >= ManyPorts && HasRecentError;
        }
    }

    private bool HasRecentError => time.GetElapsedTime(_errorAt) < ErrorInterval;

    public bool Contains(int port)
    {
        lock (_lock)
            return _ports.ContainsKey(port);
    }

    /// <summary>Decides how a check tests its port now.</summary>
    public UdpTest Plan(int port, CheckSettings check)
    {
        lock (_lock)
        {
            if (!_ports.TryGetValue(port, out var closed))
                return UdpTest.Send;

            var turn = check.DownInter + ErrorInterval;
            closed.PlannedAt = time.GetTimestamp();
            var others = _ports.Values.Count(each => each != closed && time.GetElapsedTime(each.PlannedAt) < 2 * turn);
            // Until the server is down, every check counts: a quick restart must not take it down.
            var isFalling = time.GetElapsedTime(closed.Since) < check.Fall * check.FastInter;
            var fitsIntoBurst = isFalling && others == 0 && check.FastInter < ErrorInterval && check.Fall < Burst;
            // With more ports, a restarted one would wait minutes for its turn. Such a host must do without the limit.
            closed.TakesTurns = !fitsIntoBurst && others < UdpProbeSettings.MaxPortsPerHost;
            if (!closed.TakesTurns)
                return UdpTest.Send;
            var isDue = isFalling || closed.ConfirmedAt is not { } confirmed || time.GetElapsedTime(confirmed) >= others * turn;
            if (!isDue || HasRecentError)
                return UdpTest.Skip;
            closed.DueSince ??= time.GetTimestamp();
            return time.GetElapsedTime(closed.DueSince.Value) < MaxDeferral ? UdpTest.SendUnlessLimited : UdpTest.Send;
        }
    }

    public void OnUnreachable(int port)
    {
        lock (_lock)
        {
            _errorAt = time.GetTimestamp();
            if (!_ports.TryGetValue(port, out var closed))
            {
                // This port's clients may have taken the errors so far, and will soon leave.
                foreach (var other in _ports.Values)
                    other.DueSince = null;
                _ports[port] = closed = new Port(_errorAt);
            }

            closed.ConfirmedAt = _errorAt;
            closed.DueSince = null;
        }
    }

    /// <summary>Records a datagram that was sent and caused no error.</summary>
    public void OnSilent(int port)
    {
        lock (_lock)
        {
            if (!_ports.TryGetValue(port, out var closed) || (closed.TakesTurns && HasRecentError))
                return;
            _ports.Remove(port);
            // The ports of one program return together.
            foreach (var other in _ports.Values)
                other.ConfirmedAt = null;
        }
    }

    private sealed class Port(long since)
    {
        public long Since { get; } = since;

        public long PlannedAt { get; set; } = since;

        public bool TakesTurns { get; set; } = true;

        public long? ConfirmedAt { get; set; }

        public long? DueSince { get; set; }
    }
}

/// <summary>Whether a check of type udp sends its datagram.</summary>
internal enum UdpTest
{
    Send,

    /// <summary>Send it with <see cref="UdpProbeSettings.RetestTtl"/>.</summary>
    SendUnlessLimited,

    Skip,
}
