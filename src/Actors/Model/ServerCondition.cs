using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>Whether a server gets new clients, or the reason why it does not.</summary>
public enum ServerCondition
{
    Usable,

    /// <summary>Its first check has not finished.</summary>
    Starting,

    Down,

    /// <summary>A healthy database that has another role.</summary>
    Standby,

    /// <summary>An operator, its agent or its check has asked for sticky sessions only.</summary>
    Draining,

    /// <summary>As in HAProxy, a server of weight 0 gets sticky sessions only.</summary>
    NoWeight,

    Maintenance,
}

/// <summary>The definition of a usable server, which pools, status, metrics, the page and rollouts share.</summary>
public static class ServerConditions
{
    /// <param name="weight">The effective weight.</param>
    public static ServerCondition Of(HealthState health, AdminState admin, int weight) => (health, admin) switch
    {
        (_, AdminState.Maint) => ServerCondition.Maintenance,
        (_, AdminState.Drain) or (HealthState.Draining, _) => ServerCondition.Draining,
        (HealthState.Down or HealthState.GoingUp, _) => ServerCondition.Down,
        (HealthState.Standby, _) => ServerCondition.Standby,
        _ when weight == 0 => ServerCondition.NoWeight,
        (HealthState.Starting, _) => ServerCondition.Starting,
        _ => ServerCondition.Usable,
    };

    /// <summary>The condition in tables and JSON.</summary>
    public static string ToKeyword(this ServerCondition condition) =>
        condition == ServerCondition.NoWeight ? "no-weight" : condition.ToString().ToLowerInvariant();
}
