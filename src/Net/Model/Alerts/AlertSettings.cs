using System.Collections.Immutable;

namespace HaActors.Net.Model.Alerts;

/// <summary>The levels of alerts, as the status names them.</summary>
public enum AlertLevel
{
    Warning,
    Bad,
}

/// <summary>The <c>ha.alerts</c> block. Its URLs are secrets.</summary>
public sealed record AlertSettings
{
    public static readonly AlertSettings None = new();

    /// <summary>Those that have a channel.</summary>
    public ImmutableArray<AlertTargetSettings> Targets { get; init; } = [];

    /// <summary>Empty for the login, or else haactors@ and the host's name.</summary>
    public string MailFrom { get; init; } = "";

    /// <summary>The name in the SMTP greeting. Empty for the host's full name.</summary>
    public string MailHelo { get; init; } = "";

    /// <summary>A URL with the scheme smtp or smtp+starttls.</summary>
    public RequestUrl Smtp { get; init; } = "";

    public string Ping { get; init; } = "";

    /// <summary>1 s-24 h.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a problem or its end must last before it is sent, 1 s-1 h.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The lowest level that any target gets.</summary>
    public AlertLevel MinLevel { get; init; }

    /// <summary>The time between two messages about an outage that lasts, up to 30 days. Zero turns reminders off.</summary>
    public TimeSpan Reminder { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long a member may be stopped before that is a warning, 1 s-30 days.</summary>
    public TimeSpan RebootTime { get; init; } = TimeSpan.FromMinutes(10);

    public bool HasTargets => !Targets.IsEmpty;

    public override string ToString() => "ha.alerts";
}
