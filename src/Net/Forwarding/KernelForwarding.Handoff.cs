namespace HaActors.Net.Forwarding;

/// <summary>What kernel forwarding passes to the next program of this process.</summary>
/// <param name="Nftables">The descriptor that owns the tables; negative for none.</param>
/// <param name="Rules">The script that created the tables, or empty. An update needs it to keep the sets of clients and flows.</param>
public sealed record ForwardingHandoff(int Nftables, string Rules);

/// <summary>The part of kernel forwarding in an upgrade.</summary>
public sealed partial class KernelForwarding
{
    // Frontends open one by one. Loading the rules for the first would interrupt the others.
    private volatile bool _hasInheritedRules;

    /// <summary>Returns why an upgrade would break forwarded connections, or null. The next program knows only current settings.</summary>
    public string? FindUpgradeObstacle() => Invoke(() =>
    {
        if (_script is null)
            return null;
        RunConntrackAction(Poll);
        if (_snapshot.Frontends.FirstOrDefault(frontend => frontend is { IsOpen: false, Sessions: > 0 }) is { } closed)
            return $"the kernel still forwards connections of the closed frontend {closed.Frontend}";
        return _direct.HasFormerConnections ? "direct routing still has connections to a server that gets no new ones" : null;
    });

    /// <exception cref="TimeoutException">The worker thread does not respond.</exception>
    public ForwardingHandoff CreateHandoff()
    {
        var rules = "";
        var error = Invoke(() =>
        {
            rules = _loaded;
            return null;
        });
        return error is null ? new ForwardingHandoff(Descriptor, rules) : throw new TimeoutException(error);
    }

    /// <summary>Replaces the inherited rules with those of the open frontends, in one transaction.</summary>
    /// <returns>Null on success. On failure, returns the error and leaves the inherited rules in place.</returns>
    public string? ReplaceInherited() => !_hasInheritedRules ? null : Invoke(() =>
    {
        var error = LoadState();
        _hasInheritedRules = error is not null;
        return error;
    });

    private void Inherit(string rules)
    {
        _loaded = rules;
        _hasInheritedRules = true;
        _forwarding.Inherit();
        _liberal.Inherit();
    }
}
