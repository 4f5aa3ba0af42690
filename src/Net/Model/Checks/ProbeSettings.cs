namespace HaActors.Net.Model.Checks;

/// <summary>
/// Describes what a probe does. Each <c>type</c> of <c>check</c> block has its own derived record, which holds the keys of that type.
/// </summary>
public abstract record ProbeSettings
{
    /// <summary>For database checks: the required replication state. Null if it is not queried.</summary>
    public RoleSettings? Role { get; init; }

    private protected ProbeSettings()
    {
    }

    /// <summary>The secrets that a probe sends, in wire form. They are redacted from results in case a server echoes them.</summary>
    public virtual IEnumerable<string> Secrets => [];
}

/// <summary>A check that passes if the server accepts a TCP connection (<c>type = tcp</c>).</summary>
public sealed record TcpProbeSettings : ProbeSettings;
