using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.FastCgi;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The HTTP processing that frontends and backends have in common, on one loop. A request passes the frontend's rules and then the
/// backend's; a response passes them in reverse order. May be created on any thread, but is used only on the loop's.
/// </summary>
/// <param name="seesChanges">See <see cref="RuleSet"/>.</param>
internal class HttpRules(HttpRuleSettings settings, RuleEnvironment environment, bool seesChanges)
{
    public RuleSet Rules { get; } = new(
        settings is HttpPoolSettings { Route: not null } site
            ? [.. environment.Routes.List(site).Select(each => each.Rule)]
            : settings.Rules,
        environment,
        seesChanges);

    /// <summary>The <see cref="Rules"/> that come from <c>deny</c> and <c>allow</c>, for the backend of a site.</summary>
    public RuleSet AddressGuards { get; private set; } = RuleSet.Empty;

    /// <summary>The request rules without those of a route's keys. All loops share the array.</summary>
    public ImmutableArray<HttpRule> WrittenRules { get; } = settings.Rules;

    public RuleSet ResponseRules { get; } = new(settings.ResponseRules, environment, seesChanges);

    /// <summary>The response rules that also apply to the node's own responses; null if there are none.</summary>
    public RuleSet? AlwaysRules { get; } =
        settings.ResponseRules.RemoveAll(rule => !rule.IsAlways) is [_, ..] always ? new(always, environment, seesChanges) : null;

    /// <summary>The headers that are removed from every request before the rules run, or null.</summary>
    public ReservedHeaders? Reserved { get; protected init; } = ReservedHeaders.CreateIfAny(settings, []);

    /// <summary>Null unless the backend belongs to a site with paths.</summary>
    public EntryRules? Entry { get; private set; }

    /// <summary>Null unless the backend belongs to a site with headers.</summary>
    public SiteHeaders? SiteHeaders { get; } = SiteHeaders.CreateIfAny((settings as HttpPoolSettings)?.Route?.Headers);

    /// <summary>Null unless the backend belongs to a site or path with <c>log-fields</c>.</summary>
    public LogFields? LogFields { get; } =
        settings is HttpPoolSettings { Route.LogFields: [_, ..] fields } ? new LogFields(fields, environment) : null;

    /// <summary>The normalized <see cref="RouteSettings.StrippedPrefix"/>; null unless the backend belongs to a site.</summary>
    public byte[]? StrippedPrefix { get; } =
        settings is HttpPoolSettings { Route: { } route } ? Encoding.ASCII.GetBytes(Patterns.PercentEncode(route.StrippedPrefix)) : null;

    /// <summary>True if the servers get the requests for which <see cref="Folder"/> has no file.</summary>
    public bool FallsBackToServers { get; } = settings is HttpPoolSettings { Route.Target: RouteTarget.Servers, Php: null };

    /// <summary>True for the backend of a site that has servers or a folder.</summary>
    public bool HasContent { get; } = settings is HttpPoolSettings { Route.Target: RouteTarget.Servers or RouteTarget.Folder };

    /// <summary>See <see cref="HttpPoolSettings.Php"/>.</summary>
    public CompiledPhp? Php { get; } = settings is HttpPoolSettings { Php: { } php, Folder: var folder, Route: var route }
        ? new CompiledPhp(php, folder?.Root ?? "", route?.StrippedPrefix ?? "")
        : null;

    /// <summary>See <see cref="PhpSettings.FallbackQuery"/>; null for none.</summary>
    public TextFormat? FallbackQuery { get; } =
        settings is HttpPoolSettings { Php.FallbackQuery: [_, ..] query } ? TextFormat.Parse($"?{query}").SplitTarget().Query : null;

    /// <summary>See <see cref="RouteSettings.SlotsOf"/>.</summary>
    public IRuleBackend? SlotsOf { get; } = settings is HttpPoolSettings { Route.SlotsOf: { } pool } ? environment.GetBackend(pool) : null;

    /// <summary>Null unless the site or path has <c>routes</c>.</summary>
    public BackendNames? Routes { get; } = settings is HttpPoolSettings { Route.Routes: [_, ..] routes }
        ? new(routes.Select(each => (each.Name, environment.GetBackend(each.Backend))))
        : null;

    /// <summary>Null unless the site or path has <c>waiting-room</c>.</summary>
    public WaitingRoomSettings? WaitingRoom { get; } = (settings as HttpPoolSettings)?.Route?.WaitingRoom;

    /// <summary>See <see cref="WaitingRoomSettings.Admitted"/>.</summary>
    public CompiledCondition? Admitted { get; } =
        settings is HttpPoolSettings { Route.WaitingRoom.Admitted: { } when } ? CompiledCondition.Compile(when, environment) : null;

    /// <summary>Null unless the site or any of its paths has <c>waiting-room</c>.</summary>
    public PassCookie? PassCookie { get; } = settings is HttpPoolSettings { Route.PassScope: { } site } ? new PassCookie(site) : null;

    /// <summary>0 if not set.</summary>
    public long MaxBodySize { get; } = settings.MaxBodySize;

    /// <summary>See <see cref="HttpPoolSettings.RequestBufferSize"/>.</summary>
    public int RequestBufferSize { get; } = (settings as HttpPoolSettings)?.RequestBufferSize ?? 0;

    /// <summary>See <see cref="HttpPoolSettings.SpoolsRequests"/>.</summary>
    public bool SpoolsRequests { get; } = settings is HttpPoolSettings { SpoolsRequests: true };

    /// <summary>See <see cref="HttpPoolSettings.BuffersResponses"/>.</summary>
    public bool BuffersResponses { get; } = settings is HttpPoolSettings pool && (pool.BuffersResponses ?? pool.Php is not null);

    /// <summary>See <see cref="HttpPoolSettings.FollowsBufferingHeader"/>.</summary>
    public bool FollowsBufferingHeader { get; } = settings is HttpPoolSettings pool && (pool.FollowsBufferingHeader ?? pool.Php is null);

    /// <summary>See <see cref="HttpPoolSettings.OnAbandoned"/>.</summary>
    public AbandonAction OnAbandoned { get; } = (settings as HttpPoolSettings)?.OnAbandoned ?? default;

    /// <summary>The folder that a backend serves, or null.</summary>
    public StaticFolder? Folder { get; } = (settings as HttpPoolSettings)?.Folder;

    /// <summary>True if the site or path admits only some networks.</summary>
    public bool HasAllowList { get; } = settings is HttpPoolSettings { Route.Allowed: not null };

    /// <summary>True if its <c>allow</c> excludes any client.</summary>
    public bool ExcludesClients { get; } = settings is HttpPoolSettings { Route.Allowed.HasAll: false };

    public bool HasCache { get; } = settings is HttpPoolSettings { Cache: not null };

    public ErrorResponses Errors { get; } = new(settings.ErrorFiles);

    /// <summary>See <see cref="HttpPoolSettings.ServerErrorPages"/>.</summary>
    public ImmutableArray<ServerErrorPage> ServerErrorPages { get; } = (settings as HttpPoolSettings)?.ServerErrorPages ?? [];

    /// <summary>See <see cref="HttpPoolSettings.ReplacesErrorsForAll"/>.</summary>
    public bool ReplacesErrorsForAll { get; } = settings is HttpPoolSettings { ReplacesErrorsForAll: true };

    /// <summary>Null if responses are not compressed.</summary>
    public Compression? Compression { get; } = Compression.Create(settings.Compression);

    /// <summary>
    /// Compiles the rules of a backend. Returns null if nothing is configured, so that requests can skip them entirely.
    /// </summary>
    public static HttpRules? Create(HttpPoolSettings settings, RuleEnvironment environment)
    {
        if (settings is { Rules: [], ResponseRules: [], ErrorFiles.IsEmpty: true, ServerErrorPages: [], Compression.Codings: [] }
            and { Folder: null, Php: null, Cache: null, Route: null, ForwardedFor: false })
        {
            return null;
        }

        var compiled = new HttpRules(settings, environment, seesChanges: true);
        compiled.Entry = settings.Route?.Own is null ? null : new EntryRules(settings, compiled, environment);
        var addressGuards = settings.Route is null ? 0 : environment.Routes.List(settings).Count(each => each.Phase <= RoutePhase.Allow);
        compiled.AddressGuards = compiled.Rules.Where(i => i < addressGuards);
        return compiled;
    }
}
