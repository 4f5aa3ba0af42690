using System.Collections.Immutable;

namespace HaActors.Net.Model.Alerts;

/// <summary>An entry of <c>ha.alerts.targets</c>, or the same keys in <c>ha.alerts</c>. An empty value turns a channel off.</summary>
/// <param name="Name">Empty for the keys in <c>ha.alerts</c>.</param>
public sealed record AlertTargetSettings(string Name)
{
    public ImmutableArray<string> MailTo { get; init; } = [];

    public RequestUrl Webhook { get; init; } = "";

    /// <summary>The URL of a topic.</summary>
    public RequestUrl Ntfy { get; init; } = "";

    /// <summary>The integration key of a service, 32 characters.</summary>
    public string PagerDutyKey { get; init; } = "";

    /// <summary>The endpoint of the Events API v2.</summary>
    public RequestUrl PagerDutyUrl { get; init; } = "";

    public ImmutableArray<string> Program { get; init; } = [];

    /// <summary>ACCOUNT or ACCOUNT:GROUP that runs the program; empty if not configured.</summary>
    public string User { get; init; } = "";

    public AlertLevel MinLevel { get; init; }

    /// <summary>The sites, services and frontends whose alerts it gets, without aliases. Empty for all alerts.</summary>
    public ImmutableArray<string> Sites { get; init; } = [];

    public bool HasChannel => !MailTo.IsEmpty || !Webhook.IsEmpty || !Ntfy.IsEmpty || PagerDutyKey.Length > 0 || !Program.IsEmpty;

    /// <summary>Returns its path in the configuration, and none of its secrets.</summary>
    public override string ToString() => Name.Length == 0 ? "ha.alerts" : $"ha.alerts.targets.{Name}";
}
