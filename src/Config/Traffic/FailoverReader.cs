using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's <c>server-failover</c>. Retry settings that the operator has written take precedence over it.</summary>
internal static class FailoverReader
{
    private const string Key = "server-failover";

    /// <summary>Returns null if it is off.</summary>
    /// <param name="defaults">The block <c>backend-defaults</c>. A value written there replaces the built-in value of sites.</param>
    public static FailoverSettings? Read(Section section, Section defaults, BalanceSettings balancing)
    {
        var source = !IsWritten(section, Key) && IsWritten(defaults, Key) ? defaults : section;
        if (!source.GetBool(Key))
            return null;
        return new FailoverSettings(
            RetriesConnections: !IsWritten(section, "retries") && balancing.Redispatch == Redispatch.Each,
            RepeatsRequests: !IsWritten(section, "retry-on") && balancing is { Retries: > 0, Redispatch: not Redispatch.Never });
    }

    private static bool IsWritten(Section section, string key) => section.Find(key) is { } value && !ReferenceConf.IsDefault(value);
}
