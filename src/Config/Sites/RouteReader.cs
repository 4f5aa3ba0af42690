using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Reads the route of a site or of one of its paths. A path inherits from the path or site that encloses it.</summary>
internal sealed partial class RouteReader(
    string host, PathKey path, ConfigObject block, Section section, CookieSecurity cookies, RouteReader? parent)
{
    private const string EmptyScriptsRule = "must not be empty in a path, because that lets every script run. "
        + "To run none, give the path only a root; to run all, write [\"/*.php\", \"/*\"]";

    private static readonly SiteKey[] Targets = [.. SiteKeys.All.Where(key => key.Target != RouteTarget.None)];

    /// <summary>The guards that an empty value lifts.</summary>
    public static readonly (string[] Key, GuardKinds Kind)[] GuardKeys =
    [
        .. from key in SiteKeys.All.Concat(SiteKeys.OfBackend)
           where key.Guard != GuardKinds.None && key.Target == RouteTarget.None
           select (key.Name.Split('.'), key.Guard),
    ];

    public bool Responds => Target is not null || (block.Find("rules") ?? block.Find("script")) is not null;

    public PathKey Path => path;

    public string Name => field ??= OwnRoute is { Name: var route }
        ? Names.ToEntryName($"{parent!.Name}-route-{route}")
        : (parent is null ? TargetReader.ReadName(section, "backend-name") : null) ?? path.ToBackendName(host);

    public ConfigObject Block => block;

    public RouteReader? Parent => parent;

    /// <summary>This route and those from which it inherits. The last is the site.</summary>
    public IEnumerable<RouteReader> Levels => (parent?.Levels ?? []).Prepend(this);

    public PathRole Role { get; private init; } = parent is null || HasTarget(block) ? PathRole.Target : PathRole.Addition;

    public List<PathMerge> Merges { get; } = [];

    /// <inheritdoc cref="SitePath.ExemptFrom"/>
    public HashSet<string> ExemptFrom { get; } = [];

    /// <summary>Its own keys that become settings of a backend. Its backend.rules may use the ACLs of the levels around it.</summary>
    public ConfigObject BackendKeys => field ??= EntryKeys.SelectForBackend(WithInheritedAcls(), MergesCompression);

    private IEnumerable<ConfigObject> Entries =>
        (Levels.Last().Block.Find("paths") as ConfigObject)?.Fields.Select(entry => entry.Value).OfType<ConfigObject>() ?? [];

    /// <summary>True if <c>compress</c> of one entry may have to be combined with the compression settings of another.</summary>
    private bool MergesCompression => Entries.Any(entry => entry.Find(["backend", "compression"]) is not null);

    /// <summary>The nearest level that sets a target.</summary>
    public RouteReader Owner => Role != PathRole.Route && HasTarget(block) ? this : parent?.Owner ?? this;

    private string? Target => TargetKey is "to-nodes" or "php" or "fastcgi" ? "to" : TargetKey;

    private string? TargetKey => Array.Find(Targets, key => Owner.Block.Find(key.Name) is not null)?.Name;

    /// <summary>True for <c>root</c> alone, and also beside <c>to</c>, where the servers get what the folder lacks.</summary>
    private bool HasFolder => Target is "to" or "root" && !RunsProgram && FolderOwner.Block.Find("root") is not null;

    private bool RunsPhp => TargetKey == "php";

    private bool RunsProgram => TargetKey == "fastcgi";

    /// <summary>A path with <c>php</c> but without <c>root</c> runs the scripts of the enclosing folder.</summary>
    private RouteReader FolderOwner => (RunsPhp ? Levels.FirstOrDefault(level => level.Block.Find("root") is not null) : null) ?? Owner;

    private string StickyCookie => $"ha-{Names.ShortHash(OwnRoute is { Name: var route } ? $"{Owner.Name}@{route}" : Owner.Name)}";

    private bool IsInternal => Owner.Block.Find("internal") is not null && section.GetBool("internal");

    private bool IsPlainPath => path is { Text.Length: > 0, Pattern: null };

    public static bool HasTarget(ConfigObject block) => Targets.Any(key => block.Find(key.Name) is not null);

    /// <summary>Returns the value of the nearest level that has the key, or the default.</summary>
    public ConfigValue? FindEffective(string key) => section.Find(key);

    public RouteReader CreateChild(PathKey key, ConfigObject keys) => new(host, key, keys, section.DefaultsFor(keys), cookies, this);

    /// <param name="before">This route, or the result of the entries that apply before this one.</param>
    /// <param name="keys">Those of all these entries.</param>
    public RouteReader MergeWith(RouteReader before, RouteReader entry, ConfigObject keys) =>
        new(host, new($"{before.Path.Text} {entry.Path.Text}"), keys, section.DefaultsFor(keys), cookies, this) { Role = PathRole.Merged };

    /// <summary>False for a key that needs another kind of target.</summary>
    public bool Accepts(string name) =>
        SiteKeys.Find(name) is not { } key || (HasTargetFor(key) && !(IsInternal && key.Has(KeyTraits.SelectsFile)));

    public SiteRoute Read(Section defaults)
    {
        if (Role != PathRole.Route)
            RejectUnusedKeys();
        if (IsPlainPath)
            TargetReader.WarnOfAppendedPath(block, path.Text, section.Reading);
        var overrides = InheritBackend(defaults);
        var backend = new BlockBuilder(block);
        var cache = InheritBlock("cache", defaults);
        if (Target == "to")
            AddServers(backend.Set("cache", ReferenceConf.IsDefault(cache) ? null : cache), overrides);
        foreach (var key in SiteKeys.All.Where(key => key.Has(KeyTraits.Copied) && Accepts(key.Name)))
            backend.Set(key.Name, FindWritten(key, defaults));
        if (HasFolder)
            backend.Set("root", section.Find("root"));
        if (Target == "root")
            backend.Set("fallback", FindFallback(defaults));
        if (RunsPhp)
            AddPhp(backend, defaults);
        if (RunsProgram)
            AddProgram(backend);
        if (section.GetBool("compress"))
            backend.Set("compression", new BlockBuilder(block).SetList("algo", [Derive(block, "gzip"), Derive(block, "br")]));
        var rules = InheritList("rules", defaults).ToList();
        var routeRules = ListRouteRules().ToList();
        backend.SetList("rules", [.. rules, .. routeRules]).SetList("response-rules", InheritList("response-rules", defaults));
        var passwordFile = section.GetScalar("password-file") is { Text.Length: > 0 } file ? file : null;
        var settings = new RouteSettings(Target is null ? RouteTarget.None : SiteKeys.Find(Target)!.Target)
        {
            Allowed = NetworkListReader.ReadAccessList(section, "allow"),
            Denied = ReadDenied(),
            Login = TargetReader.ReadLogin(section, out var loginBackend),
            Token = JwtReader.Read(section, defaults, Levels.Select(level => level.Block)),
            LogFields = LogFieldReader.Read(InheritBlock("log-fields", defaults), section.Reading),
            RequestHeaders = ReadHeaders(InheritBlock("request-headers", defaults)),
            Response = Target == "respond" ? TargetReader.ReadResponse(section) : null,
            Users = passwordFile is null ? null : UserListReader.ReadPasswordFile(section.Reading, passwordFile),
            SiteRuleCount = rules.Count,
            Routes = [.. Routes.Select(route => new NamedRoute(route.Name, route.Servers.Name))],
            RouteRuleCount = routeRules.Count,
            FallsBack = FallsBack,
            StrippedPrefix = (Owner.Block.Find("strip-prefix") is null ? FolderOwner : this).ReadStrippedPrefix(),
            IsInternal = IsInternal,
            IsWithinPhpSite = Levels.Any(level => level.RunsPhp),
            Location = Target == "redirect" ? TargetReader.ReadLocation(section, mayBeRelative: Owner.IsPlainPath) : "",
            Headers = ReadHeaders(InheritBlock("headers", defaults)),
            WaitingRoom = Target == "to" ? WaitingRoomReader.Read(section) : null,
            Own = Entries.Any() ? ReadOwnKeys(defaults) : null,
        };
        var rate = ReadRateLimit();
        var counts = ReadRateLimitCounts(hasLimit: rate is not null);
        var isLogged = section.GetBool("log");
        var cors = CorsReader.Read(section, path, InheritBlock("headers", defaults));
        if (parent is not null && Role != PathRole.Route)
            section.RejectUnknownKeys();
        var part = new SitePath(path.Text, Name)
        {
            Pattern = path.Pattern,
            RunsScripts = Owner == this && (RunsPhp || Target == "root") ? RunsPhp : null,
            Role = Role,
            IsInternal = IsInternal,
            IsLogged = parent is null || block.Find("log") is not null ? isLogged : null,
            Cors = cors,
            HasRateLimit = rate is not null,
            Keys = Role > PathRole.Addition ? [] : EntryKeys.List(block),
            Includes = [.. Levels.Select(level => level.Name)],
            Merges = [.. Merges],
            ExemptFrom = [.. ExemptFrom],
        };
        part = AddGuards(part, settings, overrides);
        return new SiteRoute(part, settings, SiteEntries.Customize(backend.Build(), overrides, defaults: null))
        {
            Parent = (Role == PathRole.Route ? OuterRoute : parent)?.Name,
            ChangesPool = ChangesPool(),
            Written = OwnRoute,
            HasDefaultCodings = section.GetBool("compress") && overrides?.Find(["compression", "algo"]) is null,
            StickyCookie = Target == "to" && section.GetBool("sticky") ? StickyCookie : null,
            RateLimit = rate,
            RateLimitCounts = counts,
            WaitingRoomKey = settings.WaitingRoom is null ? null : section.Find("waiting-room"),
            LoginBackend = loginBackend,
        };
    }

    public static bool IsEmpty(ConfigValue? value) =>
        value is ConfigList { Items.IsEmpty: true } or ConfigScalar { Text: "" } || JwtReader.IsOff(value);

    /// <summary>A list adds to the inherited one. Only an empty list lifts that.</summary>
    private ImmutableArray<NetworkList> ReadDenied()
    {
        if (NetworkListReader.ReadAccessList(section, "deny") is not { } own)
            return [];
        var inherited = parent?.ReadDenied() ?? [];
        return parent is not null && block.Find("deny") is null ? inherited : inherited.Add(own);
    }

    /// <summary>Adds the guards that the entry sets, replaces and lifts. The site also has those of its defaults.</summary>
    private SitePath AddGuards(SitePath part, RouteSettings settings, ConfigObject? overrides)
    {
        var (guards, lifts) = (GuardKinds.None, GuardKinds.None);
        foreach (var (key, kind) in GuardKeys)
        {
            var setsLogin = kind == GuardKinds.Login && settings.Login is not null && block.Find("forward-auth-headers") is not null;
            var value = key is [var only] ? section.Find(only) : overrides?.Find(key[1]);
            if (value is null || (parent is not null && block.Find(key) is null && !setsLogin))
                continue;
            if (IsEmpty(value))
                lifts |= kind;
            else
                guards |= kind;
        }

        var replaces = (guards & ~GuardKinds.Deny) | lifts;
        if (Role == PathRole.Target)
            replaces |= GuardKinds.Response;
        if (Role == PathRole.Target || path.Pattern is null)
            replaces |= GuardKinds.NamedRules;
        // An ACL can change the meaning of an inherited rule.
        if (settings.SiteRuleCount > settings.Own?.InheritedRuleCount || block.Find(["backend", "acls"]) is not null)
            guards |= GuardKinds.Rules;
        if (parent is not null && (block.Find("respond") is not null || (Owner == this && IsInternal)))
            guards |= GuardKinds.Response;
        return part with { Guards = guards, Replaces = replaces, Lifts = lifts };
    }

    private OwnKeys ReadOwnKeys(Section defaults) => new(
        ReadHeaders(block.Find("headers") as ConfigObject),
        ReadHeaders(block.Find("request-headers") as ConfigObject),
        parent?.InheritList("rules", defaults).Count() ?? 0,
        parent?.InheritList("response-rules", defaults).Count() ?? 0,
        InheritList("response-rules", defaults).Count(),
        SetsBodySize: block.Find(["backend", "max-body-size"]) is not null,
        SetsCompression: block.Find("compress") is not null && !MergesCompression);

    private ConfigObject WithInheritedAcls() =>
        block.Find("backend") is ConfigObject backend
        && Levels.Select(level => level.Block.Find(["backend", "acls"])).Reverse().Aggregate(Merge) is { } acls
            ? From(block).Set("backend", From(backend).Set("acls", acls)).Build()
            : block;

    private bool HasTargetFor(SiteKey key) => key.Place switch
    {
        KeyPlace.WithServers => Target == "to",
        KeyPlace.WithFolder => HasFolder || RunsPhp,
        KeyPlace.WithFolderOrPhp => Target == "root" || RunsPhp,
        KeyPlace.WithOnlyFolder => Target == "root",
        KeyPlace.WithPhp => RunsPhp,
        KeyPlace.WithFastCgi => RunsProgram,
        _ => true,
    };

    private static string DescribePlace(KeyPlace place) => place switch
    {
        KeyPlace.WithServers => "needs the key \"to\", \"php\" or \"fastcgi\"; write it in the site or paths that have one",
        KeyPlace.WithPhp => "needs the key \"php\" as the only target",
        KeyPlace.WithFastCgi => "needs the key \"fastcgi\" as the only target",
        _ => "needs the key \"root\" as the only target",
    };

    /// <summary>Returns null for a built-in default, so that the defaults of backends apply.</summary>
    private ConfigValue? FindWritten(SiteKey key, Section defaults)
    {
        var value = key.Type == KeyType.Block ? InheritBlock(key.Name, defaults) : section.Find(key.Name);
        return ReferenceConf.IsDefault(value) || value is ConfigObject { Fields.IsEmpty: true } ? null : value;
    }

    private void RejectUnusedKeys()
    {
        foreach (var key in Targets.Select(key => key.Name).Where(key => IsOwn(key) && key != TargetKey && !(key == "root" && HasFolder)))
            section.Reading.Fail(block.Find(key)!, $"cannot be combined with {TargetKey}; move one into paths {{ \"/PATH\" {{ ... }} }}");
        if (IsOwn("internal") && !(IsPlainPath && Owner == this && Target == "root"))
            section.Reading.Fail(block.Find("internal")!, InternalPaths.Rule);
        else if (IsInternal && Role != PathRole.Merged)
            InternalPaths.RejectUnusedKeys(block, section.Reading);
        foreach (var key in SiteKeys.All.Where(key => key.Place >= KeyPlace.WithServers && IsOwn(key.Name) && !HasTargetFor(key)))
            section.Reading.Fail(block.Find(key.Name)!, DescribePlace(key.Place));
        if (IsOwn("backup") && (block.Find("to") ?? block.Find("to-nodes") ?? block.Find("php") ?? block.Find("fastcgi")) is null)
            section.Reading.Fail(block.Find("backup")!, "needs the key \"to\" beside it");
        if (IsOwn("strip-prefix") && (parent is null || Owner != this))
            section.Reading.Fail(block.Find("strip-prefix")!, "applies only to an entry of paths that has to, root or redirect");
        else if (IsOwn("strip-prefix") && path.Pattern is not null)
            section.Reading.Fail(block.Find("strip-prefix")!, "needs a path without a pattern; write a replace-path rule instead");
        if (Target is not null && block.Find(RunsPhp || RunsProgram ? TargetKey! : Target) is { } written && IsEmpty(written))
            section.Reading.Fail(written, "must not be empty");
        if (RunsPhp && !HasFolder && block.Find("php") is { } php)
            section.Reading.Fail(php, "needs root, the folder with the scripts");
        if (Role == PathRole.Addition && block.Find("php-scripts") is ConfigList { Items.IsEmpty: true } scripts)
            section.Reading.Fail(scripts, EmptyScriptsRule);

        bool IsOwn(string key) => section.Find(key) is not null && block.Find(key) is not null;
    }

    private void AddServers(BlockBuilder backend, ConfigObject? overrides)
    {
        var servers = TargetReader.ReadServers(section, ServerOwner.Block, out var encrypts);
        TargetReader.AddNodes(backend, ServerOwner.Block);
        if (encrypts)
            backend.Set("tls", new BlockBuilder(block).Set("enabled", "on"));
        encrypts |= overrides?.Find(["tls", "enabled"]) is ConfigScalar { Text: "on" or "true" or "yes" };
        if (section.GetDuration("timeout", TimeSpan.Zero, TimeSpan.FromHours(24)) > TimeSpan.Zero)
            backend.Set("timeout-server", section.Find("timeout"));
        if (!ReferenceConf.IsDefault(section.Find("maxconn")))
            backend.Set("server-defaults", new BlockBuilder(block).Set("maxconn", section.Find("maxconn")));
        var check = new BlockBuilder(block).Set("type", "tcp");
        if (section.GetScalar("health") is { Text.Length: > 0 } uri)
            check.Set("type", encrypts ? "https" : "http").Set("uri", uri).Set("host", CheckHost());
        backend.Set("servers", servers).Set("check", check).Set("forwarded-for", "on");
        if (section.GetScalar("session-cookie") is { Text.Length: > 0 } session)
            AddSessionCookie(backend, session, overrides);
        if (!section.GetBool("sticky"))
            return;
        backend.Set("cookie", new BlockBuilder(block).Set("name", StickyCookie)
            .Set("indirect", "on").Set("nocache", "on").Set("httponly", "on").Set("secure", cookies.IsSecure(overrides) ? "on" : "off"));
    }

    private void AddSessionCookie(BlockBuilder backend, ConfigScalar name, ConfigObject? overrides)
    {
        if (!HttpNames.IsToken(name.Text))
            section.Reading.Fail(name, "must be the name of the application's cookie, such as JSESSIONID, or empty");
        else if (overrides?.Find("stick") is { } other)
            section.Reading.Fail(name, $"cannot be combined with {other.Path}; remove one of them");
        else
            backend.Set("stick", Derive(name, $"learn cook({name.Text})"));
        SharedSessions.WarnOfUnlikelyName(name, section.Reading);
    }

    // PHP-FPM has few processes, so by default a slow upload occupies none.
    private void AddPhp(BlockBuilder backend, Section defaults) => backend.Set("proto", "fastcgi")
        .Set("index", section.Find("index") ?? Derive(block, "index.php"))
        .Set("fallback", FindFallback(defaults) ?? Derive(block, "index.php"))
        .Set("buffer-requests", backend.Find("buffer-requests") ?? Derive(block, "on"))
        .Set("php-root", Levels.Except(FolderOwner.Levels.Skip(1)).Select(level => level.Block.Find("php-root")).Reverse().Aggregate(Merge))
        .Set("php-scripts", FindScripts())
        .Set("php-env", Levels.Select(level => level.Block.Find("php-env")).Reverse().Aggregate(Merge));

    private void AddProgram(BlockBuilder backend) => backend.Set("proto", "fastcgi").Set("root", "")
        .Set("buffer-requests", backend.Find("buffer-requests") ?? Derive(block, "on"))
        .Set("fastcgi-env", Levels.Select(level => level.Block.Find("fastcgi-env")).Reverse().Aggregate(Merge)
            ?? new BlockBuilder(Owner.Block.Find("fastcgi")!).Build());

    private ConfigValue? FindScripts() =>
        Levels.TakeWhile(SharesRoot).Select(level => level.Block.Find("php-scripts")).Reverse().Aggregate(Merge);

    private bool SharesRoot(RouteReader level) => level.Block.Find("root") is not ConfigScalar root
        || root.Text.TrimEnd('/') == (FolderOwner.Block.Find("root") as ConfigScalar)?.Text.TrimEnd('/');

    private ConfigScalar? CheckHost() =>
        SiteSettings.WithoutPort(host) is not SiteSettings.AnyHost and var name ? Derive(block, name.Replace("*", "www")) : null;

    private string ReadStrippedPrefix()
    {
        // With its prefix, a relative redirect would lead to a path that nobody has meant.
        var stripsByDefault = Target == "root" || RunsPhp || RunsProgram || TargetReader.IsRelative(Owner.Block.Find("redirect"));
        var strips = Owner.Block.Find("strip-prefix") is null ? stripsByDefault : section.GetBool("strip-prefix");
        return strips && Owner.Path.Pattern is null ? Owner.Path.Text : "";
    }

    private ImmutableArray<RouteHeader> ReadHeaders(ConfigObject? written)
    {
        var headers = ImmutableArray.CreateBuilder<RouteHeader>();
        foreach (var (name, value) in written?.Fields ?? [])
        {
            if (value is not ConfigScalar scalar)
                section.Reading.Fail(value, "must be a single value, as in headers { X-Frame-Options = DENY }");
            else if (RuleErrors.ParseOrReport(section.Reading, scalar, () => Validate(name, scalar.Text)) is { } header)
                headers.Add(header);
        }

        return headers.ToImmutable();

        static RouteHeader Validate(string name, string text) =>
            new(ActionSyntax.ValidateHeader(name, allowsHost: text.Length > 0), ActionSyntax.ValidatePrintable(text));
    }

    private ConfigObject? InheritBlock(string key, Section defaults) =>
        (ConfigObject?)Merge(parent?.InheritBlock(key, defaults) ?? defaults.GetBlock(key), section.GetBlock(key));

    // Rules add up, so that a path's own rule does not remove the site's login.
    private IEnumerable<ConfigScalar> InheritList(string key, Section defaults) =>
        (parent?.InheritList(key, defaults) ?? SiteScripts.ListRules(defaults, key)).Union(SiteScripts.ListRules(section, key));
}
