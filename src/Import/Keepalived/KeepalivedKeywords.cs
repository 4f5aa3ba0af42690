using System.Collections.Immutable;
using static HaActors.Import.KeywordNote;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Explanations for keepalived keywords that have no translation. An untranslated keyword that is not listed here is reported as
/// unsupported.
/// </summary>
internal static class KeepalivedKeywords
{
    public const string TopLevel = "top-level";
    public const string AddressOptions = "address-options";

    private const string Global = "global_defs|" + TopLevel;
    private const string Checker = "*_CHECK|*_GET";
    private const string Service = "virtual_server|real_server|" + Checker;

    public static readonly ImmutableArray<KeywordNote> Notes =
    [
        NoEffect(Global, "*process_name *, process_names, use_pid_dir, child_wait_time *, *_priority ..., min_auto_priority_delay *, "
            + "*_no_swap, *_cpu_affinity ..., *_rlimit_rt* *, *_bufs* ...", "Tunes keepalived's own processes."),
        NoEffect(Global, "lvs_flush* ..., dynamic_interfaces ...", "A node cleans up its forwarding rules and follows interface changes."),
        NoEffect(Global, "smtp_connect_timeout *", "An attempt may take 15 s, and is repeated."),
        NeedsAction("*", "smtp_alert* off|false|no", "ha.alerts reports every incident. Remove it if no mail is wanted."),
        NoEffect("*", "smtp_alert* ...", "ha.alerts reports every incident."),
        NoEffect(Global, "set_supplementary_groups", "Programs always have the supplementary groups of their account."),
        NoEffect(Global, "vrrp_gna_interval 0", "keepalived ignores the value 0."),
        NoEffect(Global + "|vrrp_instance", "*check_unicast_src", "The source of a unicast advert is always checked."),
        NoEffect("vrrp_instance", "preempt, accept, debug ..., kernel_rx_buf_size *", "This is the default, or is internal to keepalived."),
        NoEffect("use_vmac", "netlink_notify_msg", "Works around a kernel problem that only keepalived has."),
        NoEffect(AddressOptions, "scope global", "The default."),
        NoEffect(Service, "sorry_server_inhibit", "Connections to a backup server are always kept."),
        NoEffect(Service, "warmup *", "The first checks are always staggered."),
        NoEffect("virtual_server", "ip_family *, nat_mask *, quorum 0|1, hysteresis 0, persistence_granularity 255.255.255.255|128",
            "A default, implied by the address, or ignored by keepalived."),

        Cosmetic("*", "*log_* ..., *_dump_file *, json_version *, snmp_name *, lvs_id *", "HaActors has its own log and status output."),
        Cosmetic("*", "*skip_check_adv_addr ..., linkbeat_* ..., garp_group, vrrp_gna_interval *, vrrp_ipsets ..., nftables* ...",
            "this tuning option has no counterpart."),
        Cosmetic("virtual_server", "delay_loop *", "the value is invalid, or no server has a check."),
        Cosmetic("TCP_CHECK", "nb_get_retry *", "keepalived also ignores it outside of HTTP checks. Use retry."),
        Cosmetic(AddressOptions, "brd|broadcast *", "the address has no broadcast address of its own."),

        NeedsAction(Global, "enable_script_security", "programs run even if keepalived disables them for unsafe permissions or a missing "
            + "keepalived_script account. Make sure that only root can modify them."),
        NeedsAction(Global, "enable_snmp* ..., enable_traps, snmp_* ..., *dbus* ...", "monitor the node through admin.http instead."),
        NeedsAction(Global, "*notify_fifo* ...", "use vip-defaults.notify, and notify-up and notify-down of backends."),
        NeedsAction(Global, "startup_script* ..., shutdown_script* ...", "use ExecStartPre= and ExecStopPost= in the systemd unit."),
        NeedsAction(Global, "net_namespace* ...", "use NetworkNamespacePath= in the systemd unit."),
        NeedsAction(Global, "smtp_helo_name *", "the node greets the mail server with its full name. Set ha.alerts.mail-helo."),
        NeedsAction(TopLevel, "static_*, track_group *", "move static addresses, routes and rules to the machine's network configuration."),
        NeedsAction(AddressOptions, "label *", "only an IPv4 address can have a label, of the form INTERFACE:NAME with up to "
            + "15 characters. With use_vmac, INTERFACE is the virtual MAC interface. Set labels, or update scripts that use the label."),
        NeedsAction("vrrp_instance", "unicast_src_ip|mcast_src_ip *", "set ha.node.address to this address on this machine."),
        NeedsAction("vrrp_instance", "notify_deleted ...", "notify-stop runs when a VIP is removed from the configuration."),
        NeedsAction("*track_file", "init_file ...", "create the file yourself. A missing file counts as 0."),

        Changed("*", "vrrp_mcast_group* *, mcast_dst_ip *", "adverts go to 224.0.0.18 and ff02::12, where the ID must be unique."),
        Changed("*", "bfd_instance *, track_bfd", "BFD is not supported. Check the neighbour with a track of type script."),
        Changed("*", "lvs_sync_daemon* ...", "connections survive a planned move, but not the failure of their node."),
        Changed(TopLevel, "interface_up_down_delays", "link loss takes effect immediately. Use preempt-delay to delay failback."),
        Changed("vrrp_instance", "auth_hmac", "adverts are not signed. Restrict them with unicast-peers and unicast-min-ttl."),
        Changed("vrrp_instance", "dont_track_primary", "a node always releases the VIP when its interface loses the link."),
        Changed("vrrp_track_process", "full_command, param_match ...", "processes are matched by name. Use pgrep -f in a script track."),
        Changed("virtual_server", "persistence_granularity *", "persistence applies to each client address, not to its network."),
        Changed("virtual_server", "ha_suspend", "all nodes check the servers and run their programs, not only the owner of the VIP."),
        Changed("virtual_server", "omega", "notify-down does not run when the node stops. Use ExecStopPost= in the systemd unit."),
        Changed("virtual_server", "quorum_up|quorum_down ...", "the program never runs. Use notify-up and notify-down of the backend."),
        Changed("virtual_server", "quorum|hysteresis *", "backup servers are used only when no other server is up."),
        Changed(Checker, "bindto|bind_to|bind_if|bind_port|fwmark *", "the routing table selects the source address of checks."),
        Changed(Checker, "misc_dynamic", "every exit status except 0 is a failure. Use agent-port to set weights."),
        Changed("url", "digest *, regex* ...", "the body is not checked. Use expect-string or expect-regex."),
    ];
}
