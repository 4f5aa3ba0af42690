namespace HaActors.Import.Keepalived;

/// <summary>Reads <c>global_defs</c>, which holds the defaults for instances.</summary>
internal sealed class KeepalivedGlobals(ImportWarnings warnings)
{
    public const string StrictModeWarning = "the node accepts packets for the VIP. Set accept = false to drop them, as strict mode does.";

    /// <summary>
    /// The gratuitous ARP options of an instance. In global_defs the same options have the prefix vrrp_. The HaActors keys have the same
    /// names without the word "master".
    /// </summary>
    public static readonly string[] GarpKeywords =
    [
        "garp_master_delay", "garp_master_repeat", "garp_master_refresh", "garp_master_refresh_repeat", "garp_lower_prio_delay",
        "garp_lower_prio_repeat", "garp_interval",
    ];

    // keepalived's default account for scripts: keepalived_script if that account exists, otherwise root (keepalived.conf(5), script_user).
    private static readonly string DefaultScriptUser =
        File.Exists("/etc/passwd") && File.ReadLines("/etc/passwd").Any(line => line.Split(':')[0] == "keepalived_script")
            ? "keepalived_script"
            : "root";

    private readonly Dictionary<string, string> _garp = [];
    private string? _scriptUser;
    private bool _isStrict;
    private TimeSpan _startupDelay;

    /// <summary>The default VRRP version of instances. keepalived's default is 2.</summary>
    public string Version { get; private set; } = "2";

    /// <summary>The name prefix of virtual MAC interfaces.</summary>
    public string? VmacPrefix { get; private set; }

    /// <summary>The idle timeout of virtual server connections (ipvsadm(8) --set). The kernel's default is 900 s.</summary>
    public TimeSpan IdleTimeout { get; private set; } = TimeSpan.FromSeconds(900);

    /// <summary>The default account of scripts.</summary>
    public string ScriptUser => _scriptUser ?? DefaultScriptUser;

    /// <summary>True if the instance follows the RFC strictly.</summary>
    public bool IsStrict(KeepalivedBlock instance) => instance.FindLast("strict_mode") is { } own ? IsOn(own.Head) : _isStrict;

    /// <summary>
    /// Returns the value of a <c>garp_…</c> keyword, given without the <c>vrrp_</c> prefix; null if the HaActors default applies. The
    /// <c>lower_prio</c> settings default to the global <c>master</c> settings (vrrp.c).
    /// </summary>
    public string? GetGarpSetting(string keyword) => _garp.GetValueOrDefault(keyword) ?? keyword switch
    {
        "garp_lower_prio_delay" => _garp.GetValueOrDefault("garp_master_delay"),
        "garp_lower_prio_repeat" => _garp.GetValueOrDefault("garp_master_repeat") is var repeat && repeat == "0" ? "1" : repeat,
        _ => null,
    };

    /// <summary>
    /// Parses the <c>USER [GROUP]</c> of a program, starting at the given word. In keepalived, a colon before the group adds the user's
    /// supplementary groups; the import drops that colon.
    /// </summary>
    public static string ParseUser(Statement line, int at) =>
        line[at + 1].TrimStart(':') is { Length: > 0 } group ? $"{line[at]}:{group}" : line[at];

    /// <summary>keepalived.conf(5), BOOL: a flag without a value is on.</summary>
    public static bool IsOn(Statement line) => line[1] is "" or "on" or "true" or "yes";

    /// <summary>
    /// Sets <c>script-user</c> to keepalived's default account if the file names no user. The account that HaActors would use by default
    /// lacks the privileges to control services.
    /// </summary>
    public void WriteDefaultUser(HoconBlock block, Statement at)
    {
        if (_scriptUser is not null || block.Has("script-user"))
            return;
        block.SetQuoted("script-user", DefaultScriptUser, at);
    }

    public void Read(KeepalivedBlock block, HoconBlock ha)
    {
        block.Head.Consume(1);
        foreach (var inner in block.Inner)
            inner.Head.Consume(ReadSetting(inner, ha));
    }

    /// <summary>keepalived uses the longer of its two delays.</summary>
    private void WriteStartupDelay(HoconBlock ha, TimeSpan delay, Statement at)
    {
        if (at.Keyword == "vrrp_delay_after_boot")
            warnings.AddChanged(at, "startup-delay counts from each start of the node, not from the boot.");
        if (delay < _startupDelay)
            return;
        _startupDelay = delay;
        ha.GetOrAddBlock("vip-defaults").Set("startup-delay", ImportDurations.Format(delay), at);
    }

    /// <returns>The number of words that were translated.</returns>
    private int ReadSetting(KeepalivedBlock inner, HoconBlock ha)
    {
        var head = inner.Head;
        switch (head.Keyword)
        {
            case "vrrp_version" when head[1] is "2" or "3":
                Version = head[1];
                return 2;
            case var garp when garp.StartsWith("vrrp_", StringComparison.Ordinal) && GarpKeywords.Contains(garp["vrrp_".Length..]):
                _garp[garp["vrrp_".Length..]] = head[1];
                return ImportDurations.TryParse(head[1], 1000) is null ? 0 : 2;
            case "vrrp_min_garp" when IsOn(head):
                _garp["garp_master_repeat"] = "1";
                _garp["garp_master_delay"] = "0";
                return 2;
            case "vrrp_startup_delay" or "vrrp_delay_after_boot" when ImportDurations.TryParse(head[1], 1000) is { } delay:
                WriteStartupDelay(ha, delay, head);
                return 2;
            case "v3_checksum_as_v2" when IsOn(head):
                ha.GetOrAddBlock("vip-defaults").Set("checksum", "message", head);
                return 2;
            case "vrrp_strict":
                _isStrict = true;
                warnings.AddChanged(head, StrictModeWarning);
                return 1;
            case "vmac_prefix":
                VmacPrefix = head[1];
                return 2;
            case "router_id":
                return 2;
            case "lvs_timeouts" when ImportDurations.TryParse(head.ConsumeOption("tcp") ?? "", 1000) is { } idle:
                IdleTimeout = idle;
                return 1;
            case "script_user":
                _scriptUser = head[1];
                ha.GetOrAddBlock("node").SetQuoted("script-user", ParseUser(head, 1), head);
                return 3;
            default:
                return 0;
        }
    }
}
