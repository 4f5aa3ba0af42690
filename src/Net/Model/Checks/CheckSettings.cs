using HaActors.Net.Model.Tls;

namespace HaActors.Net.Model.Checks;

/// <summary>
/// A <c>check</c> block: what is probed and how often. Names and defaults are HAProxy's. Intervals are measured from start to start.
/// </summary>
/// <param name="Probe">What one probe does.</param>
/// <param name="Inter">The interval while up, 10 ms-1 h.</param>
/// <param name="FastInter">The interval during a state transition.</param>
/// <param name="DownInter">The interval while down.</param>
/// <param name="Timeout">The maximum time for one probe; see <see cref="EffectiveTimeout"/>.</param>
/// <param name="Rise">Consecutive successes that bring a server up, 1-100.</param>
/// <param name="Fall">Consecutive failures that take a server down, 1-100.</param>
public sealed record CheckSettings(
    ProbeSettings Probe,
    TimeSpan Inter,
    TimeSpan FastInter,
    TimeSpan DownInter,
    TimeSpan Timeout,
    int Rise,
    int Fall)
{
    /// <summary>
    /// The timeout of one probe, capped at the regular interval unless probes may exceed it. A cap at <see cref="FastInter"/> would keep a
    /// slow but healthy server from ever coming up.
    /// </summary>
    public TimeSpan EffectiveTimeout => MayExceedInter || Timeout < Inter ? Timeout : Inter;

    /// <summary>
    /// A probe may take longer than <see cref="Inter"/>. The next one starts when it has ended (HAProxy <c>timeout check</c>).
    /// </summary>
    public bool MayExceedInter { get; init; }

    /// <summary>A shorter limit on connecting, so that a dead host is noticed early despite a long timeout. Null for none.</summary>
    public TimeSpan? ConnectTimeout { get; init; }

    /// <summary>True if one probe at a time may continue after its timeout, to find out whether the server is only slow.</summary>
    public bool AwaitsLateResponses { get; init; }

    /// <summary>The backend's client certificate, whose latest renewal a probe with TLS presents. Null for none.</summary>
    public TlsCertificate? ClientCertificate { get; init; }

    /// <summary>Where probes connect; null: the server's own host (HAProxy <c>addr</c>).</summary>
    public string? Host { get; init; }

    /// <summary>The port to check, 1-65535, or 0 for the server's own port (HAProxy <c>port</c>).</summary>
    public int Port { get; init; }

    /// <summary>
    /// The PROXY header of probes; if null, probes use the server's own setting, provided that they go to the same endpoint as its traffic
    /// (HAProxy <c>check-send-proxy</c>).
    /// </summary>
    public ProxyHeader? SendProxy { get; init; }

    /// <summary>The longest time that the check needs to follow the failure or the return of its server.</summary>
    public TimeSpan LongestReaction() =>
        (Inter > DownInter ? Inter : DownInter) + (Math.Max(Fall, Rise) * (FastInter > EffectiveTimeout ? FastInter : EffectiveTimeout));

    /// <summary>Returns the server with the check's host, port and PROXY header applied.</summary>
    public ServerSettings TargetOf(ServerSettings server) => server with
    {
        Host = Host ?? server.Host,
        DnsName = Host is null ? server.DnsName : null,
        Port = Port > 0 ? Port : server.Port,
        SendProxy = SendProxy ?? (Host is null && Port == 0 ? server.SendProxy : ProxyHeader.None),
    };

    /// <summary>The delay before the first probe (hfm <c>start_delay</c>), 0-1 h.</summary>
    public TimeSpan StartDelay { get; init; }

    /// <summary>The number of probes after which the check stops and keeps its result (hfm <c>runs</c>), 0-65535; 0 for no limit.</summary>
    public int Runs { get; init; }

    /// <summary>Whether the probe results are used or overridden.</summary>
    public CheckStatus Status { get; init; }

    /// <summary>The random variation of each interval in percent, 0-50 (HAProxy <c>spread-checks</c>).</summary>
    public int SpreadPercent { get; init; }

    /// <summary>How many nodes probe each server; the others use their results. 0 means all nodes.</summary>
    public int ProbedBy { get; init; }

    /// <summary>True if the one probing node is the node on the server's machine. Without such a node, all nodes probe.</summary>
    public bool IsProbedLocally { get; init; }

    /// <summary>False if the status does not warn of a database that has no free connection slot.</summary>
    public bool WarnsIfFull { get; init; } = true;

    /// <summary>Which errors in live traffic count against the server.</summary>
    public ObserveLayer Observe { get; init; }

    /// <summary>Consecutive traffic errors that trigger the error action, 1-1000 (HAProxy <c>error-limit</c>).</summary>
    public int ErrorLimit { get; init; } = 10;

    /// <summary>The action when the error limit is reached.</summary>
    public TrafficErrorAction OnError { get; init; } = TrafficErrorAction.FailCheck;
}

/// <summary>Whether probe results are used or overridden (hfm <c>status</c>).</summary>
public enum CheckStatus
{
    /// <summary>The actual results are used.</summary>
    Enabled,

    /// <summary>Every probe counts as a failure, so the server is down after the first probe.</summary>
    AlwaysFail,

    /// <summary>Every probe counts as a success, so the server is up after the first probe.</summary>
    AlwaysSuccess,
}
