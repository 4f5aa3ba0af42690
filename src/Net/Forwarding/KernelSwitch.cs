using HaActors.Net.Link;

namespace HaActors.Net.Forwarding;

/// <summary>
/// A setting of the kernel that must be on while connections are passed on. That it was off before is kept in the kernel as the name of an empty table, so
/// that also a later run of the process can turn it off again. One thread.
/// </summary>
/// <param name="name">As sysctl(8) has it.</param>
/// <param name="table">Of family inet. It has no owner, as it is to outlive this process.</param>
internal sealed class KernelSwitch(Nft nft, string name, string table)
{
    private readonly string _path = name.Replace('.', '/');
    private bool _isOurs;

    /// <summary>What a crash guard is to restore.</summary>
    public IEnumerable<string> GuardItems => _isOurs ? [$"inet:{table}", $"sys:{_path}=0"] : [];

    /// <summary>Is looked after while it is needed, whoever turned it on.</summary>
    public KernelState State => new(name, () => SystemSettings.Read(_path) != 0 && (!_isOurs || nft.Has("inet", table)), TurnOn);

    /// <summary>
    /// Without it Linux translates no packet that acknowledges bytes which went through another node, and the connection is reset. The setting is there once a
    /// table needs connection tracking.
    /// </summary>
    public static KernelSwitch LiberalTracking(Nft nft) => new(nft, "net.netfilter.nf_conntrack_tcp_be_liberal", "haactors_liberal_was_off");

    /// <summary>Turns it on if it is off.</summary>
    /// <returns>Null, or why that is not possible.</returns>
    public string? TurnOn()
    {
        try
        {
            var isOn = SystemSettings.Read(_path) != 0;
            if (isOn && !_isOurs)
                return null;
            if (!nft.TryRun($"add table inet {table}\n", out var output))
                return Nft.Line(output);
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

    /// <summary>Turns it off again, if this run did turn it on, or a former one that could not.</summary>
    public void Restore()
    {
        if (!_isOurs && !nft.Has("inet", table))
            return;
        _isOurs = false;
        SystemSettings.Revert(_path, written: 1, original: 0);
        _ = nft.TryRun($"delete table inet {table}\n", out _);
    }
}
