using HaActors.Net.Model;
using HaActors.Proxy.Compressors;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The HTTP processing that frontends and backends have in common, on one loop. A request passes the frontend's rules and then the
/// backend's; a response passes them in reverse order. May be created on any thread, but is used only on the loop's.
/// </summary>
/// <param name="seesChanges">See <see cref="RuleSet"/>.</param>
internal class HttpRules(HttpRuleSettings settings, RuleEnvironment environment, bool seesChanges)
{
    public RuleSet Rules { get; } = new(settings.Rules, environment, seesChanges);

    public RuleSet ResponseRules { get; } = new(settings.ResponseRules, environment, seesChanges);

    /// <summary>The headers that are removed from every request before the rules run, or null.</summary>
    public ReservedHeaders? Reserved { get; protected init; } =
        ReservedHeaders.CreateIfAny(settings.Rules.SelectMany(rule => rule.IdentityHeaders()));

    /// <summary>The folder that a backend serves, or null.</summary>
    public StaticFolder? Folder { get; } = (settings as HttpPoolSettings)?.Folder;

    public bool HasCache { get; } = settings is HttpPoolSettings { Cache: not null };

    public ErrorResponses Errors { get; } = new(settings.ErrorFiles);

    /// <summary>Null if responses are not compressed.</summary>
    public Compression? Compression { get; } = Compression.Create(settings.Compression);

    /// <summary>
    /// Compiles the rules of a backend. Returns null if nothing is configured, so that requests can skip them entirely.
    /// </summary>
    public static HttpRules? Create(HttpPoolSettings settings, RuleEnvironment environment) =>
        settings.Rules.IsEmpty && settings.ResponseRules.IsEmpty && settings.ErrorFiles.IsEmpty && settings.Compression.Codings.IsEmpty
        && settings.Folder is null && settings.Cache is null
            ? null
            : new HttpRules(settings, environment, seesChanges: true);
}
