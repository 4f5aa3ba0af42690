using System.Collections.Immutable;

namespace HaActors.Host.Import.Keepalived;

/// <summary>Reads <c>global_defs</c>, which holds the defaults for instances.</summary>
internal sealed class KeepalivedGlobals(ImportWarnings warnings)
{
    /// <summary>
    /// The gratuitous ARP options of an instance. The global forms have the prefix vrrp_; the HaActors keys omit "master".
    /// </summary>
    public static readonly string[] GarpKeywords =
    [
        "garp_master_delay", "garp_master_repeat", "garp_master_refresh", "garp_master_refresh_repeat", "garp_lower_prio_delay", "garp_lower_prio_repeat", "garp_interval",
    ];

    private readonly Dictionary<string, string> _garp = [];
    private readonly Dictionary<string, Statement> _flags = [];

    /// <summary>The default VRRP version of instances. keepalived's default is 2.</summary>
    public string Version { get; private set; } = "2";

    /// <summary>True if instances follow the RFC strictly by default.</summary>
    public bool IsStrict { get; private set; }

    /// <summary>The machine's name; empty if it is not set.</summary>
    public string RouterId { get; private set; } = "";

    /// <summary>The name prefix of virtual MAC interfaces.</summary>
    public string? VmacPrefix { get; private set; }

    /// <summary>The idle timeout of virtual server connections (ipvsadm(8) --set). The kernel's default is 900 s.</summary>
    public TimeSpan IdleTimeout { get; private set; } = TimeSpan.FromSeconds(900);

    /// <summary>The mail recipients, each with an optional display name.</summary>
    public ImmutableArray<string> MailTo { get; private set; } = [];

    public string MailFrom { get; private set; } = "";

    /// <summary>The line that names a remote mail server; null if there is none.</summary>
    public Statement? MailServer { get; private set; }

    /// <summary>Returns the value of a <c>garp_…</c> keyword, given without the <c>vrrp_</c> prefix; null if it is not set.</summary>
    public string? Garp(string keyword) => _garp.GetValueOrDefault(keyword);

    /// <summary>
    /// Parses the <c>USER [GROUP]</c> of a program, starting at the given word. A colon before the group adds the user's supplementary
    /// groups.
    /// </summary>
    public static string ParseUser(Statement line, int at) => line[at + 1].TrimStart(':') is { Length: > 0 } group ? $"{line[at]}:{group}" : line[at];

    /// <summary>Returns a flag such as <c>smtp_alert</c>; null if it is not set.</summary>
    public bool? Flag(string keyword) => _flags.TryGetValue(keyword, out var line) ? IsOn(line) : null;

    /// <summary>keepalived.conf(5), BOOL: a flag without a value is on.</summary>
    public static bool IsOn(Statement line) => line[1] is "" or "on" or "true" or "yes";

    public void Read(KeepalivedBlock block, HoconBlock ha)
    {
        foreach (var inner in block.Inner)
        {
            var head = inner.Head;
            switch (head.Keyword)
            {
                case "vrrp_version":
                    Version = head[1];
                    break;
                case var garp when garp.StartsWith("vrrp_", StringComparison.Ordinal) && GarpKeywords.Contains(garp["vrrp_".Length..]):
                    _garp[head.Keyword["vrrp_".Length..]] = head[1];
                    break;
                case "vrrp_min_garp" when IsOn(head):
                    _garp["garp_master_repeat"] = "1";
                    _garp["garp_master_delay"] = "0";
                    break;
                case "vrrp_startup_delay" when ImportDurations.TryParse(head[1], 1000) is { } delay:
                    ha.Block("vip-defaults").Set("startup-delay", ImportDurations.Format(delay));
                    break;
                case "v3_checksum_as_v2" when IsOn(head):
                    ha.Block("vip-defaults").Set("checksum", "message");
                    break;
                case "vrrp_strict":
                    IsStrict = true;
                    warnings.Add(head, "vrrp_strict: packets to the addresses are taken all the same; accept = false drops them, as there");
                    break;
                case "vmac_prefix":
                    VmacPrefix = head[1];
                    break;
                case "router_id":
                    RouterId = head[1];
                    break;
                case "lvs_timeouts" when head.Words.IndexOf("tcp") is > 0 and var at && ImportDurations.TryParse(head[at + 1], 1000) is { } idle:
                    IdleTimeout = idle;
                    break;
                case "script_user":
                    ha.Block("node").SetQuoted("script-user", ParseUser(head, 1), head);
                    break;
                case "notification_email":
                    MailTo = [.. inner.Inner.SelectMany(line => line.Head.Words)];
                    break;
                case "smtp_server" when head[1] is not ("127.0.0.1" or "localhost" or "::1"):
                    MailServer = head;
                    break;
                case "notification_email_from":
                    MailFrom = head[1];
                    break;
                case "smtp_alert" or "smtp_alert_vrrp" or "smtp_alert_checker":
                    _flags[head.Keyword] = head;
                    break;
                default:
                    if (AlternativeFor(head) is { } alternative)
                        warnings.Add(head, $"{head}: {alternative}");
                    break;
            }
        }
    }

    /// <summary>Returns null if the line is safe to drop.</summary>
    private static string? AlternativeFor(Statement head) => head.Keyword switch
    {
        "vrrp_mcast_group4" or "vrrp_mcast_group6" => "adverts go to 224.0.0.18 and ff02::12: beside other routers there, take other ids, or unicast-peers",
        "notify_fifo" or "vrrp_notify_fifo" or "lvs_notify_fifo" or "notify_fifo_script" or "vrrp_notify_fifo_script" or "lvs_notify_fifo_script" =>
            "vip-defaults.notify and backend-defaults.notify-up and notify-down run a program at each change",
        "startup_script" or "shutdown_script" => "give it to the service manager: ExecStartPre= and ExecStopPost= of the unit",
        "net_namespace" or "net_namespace_ipvs" => "give it to the service manager: NetworkNamespacePath= of the unit",
        _ => null,
    };
}
