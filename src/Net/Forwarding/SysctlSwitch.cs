using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;

namespace HaActors.Net.Forwarding;

/// <summary>
/// A sysctl that must be on while connections are forwarded. An empty nftables table records that it was off, so a later run of the process
/// can also restore it. Used by one thread.
/// </summary>
/// <param name="name">The name in sysctl(8) form.</param>
/// <param name="table">The marker table, in the inet family. It has no owner, because it must outlive this process.</param>
internal sealed class SysctlSwitch(Nft nft, string name, string table)
{
    private readonly string _path = name.Replace('.', '/');
    private bool _isOurs;

    /// <summary>The items that the crash guard must restore.</summary>
    public IEnumerable<string> GuardItems => _isOurs ? [$"inet:{table}", $"sys:{_path}=0"] : [];

    /// <summary>The state to monitor while the setting is needed, regardless of which program turned it on.</summary>
    public KernelState State => new(name, () => SystemSettings.Read(_path) != 0 && (!_isOurs || nft.HasTable("inet", table)), TurnOn);

    /// <summary>
    /// Without this setting, Linux does not translate a packet that acknowledges data sent through another node, and the connection is
    /// reset. The sysctl exists only once a table uses conntrack.
    /// </summary>
    public static SysctlSwitch ForLiberalConntrack(Nft nft) =>
        new(nft, "net.netfilter.nf_conntrack_tcp_be_liberal", "haactors_liberal_was_off");

    /// <summary>Turns the setting on if it is off.</summary>
    /// <returns>Null on success, otherwise the error.</returns>
    public string? TurnOn()
    {
        try
        {
            var isOn = SystemSettings.Read(_path) != 0;
            if (isOn && !_isOurs)
                return null;
            if (!nft.TryRun(BootMark.AddTable("inet", table), out var output))
                return Nft.FirstLine(output);
            _isOurs = true;
            if (!isOn)
                SystemSettings.Write(_path, 1);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{name}: {e.Message}";
        }
    }

    public void ForgetEarlierBoot() => BootMark.DeleteIfStale(nft, "inet", table);

    /// <summary>Takes over the duty to restore the setting from the program before an upgrade.</summary>
    public void Inherit() => _isOurs = nft.HasTable("inet", table);

    /// <summary>Turns the setting off if this run turned it on, or if a previous run turned it on and could not restore it.</summary>
    public void Restore()
    {
        if (!_isOurs && !nft.HasTable("inet", table))
            return;
        _isOurs = false;
        SystemSettings.Revert(_path, written: 1, original: 0);
        _ = nft.TryRun($"delete table inet {table}\n", out _);
    }
}
