using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>The file-wide state that the parts of an HAProxy import share.</summary>
internal sealed class HaproxyFile
{
    private readonly HoconBlock _ha;
    private readonly Dictionary<string, HashSet<string>> _staleSamples = [];
    private readonly HashSet<string> _referencedBackends = [];
    private readonly HashSet<string> _sharedBackends;
    private readonly HaproxySection[] _frontends;
    private readonly ILookup<string?, HaproxySection> _byStatsBackend;
    private HashSet<int>? _commonPages;
    private string? _placeholder;
    private readonly Dictionary<string, IReadOnlyList<(Statement Line, string Name)>> _servers = [];

    public HaproxyFile(ImmutableArray<HaproxySection> sections, HoconBlock ha, HaproxyGlobals global, ImportWarnings warnings)
    {
        (_ha, Global, Warnings) = (ha, global, warnings);
        HostNames = new HostNameResolver(warnings);
        Sockets = new LocalSockets(sections);
        Userlists = sections.Where(section => section.Head.Keyword == "userlist")
            .DistinctBy(section => section.Name)
            .ToDictionary(section => section.Name, section => UserlistImport.Read(section, warnings));
        ErrorFiles = sections.Where(section => section.Head.Keyword == "http-errors")
            .DistinctBy(section => section.Name)
            .ToDictionary(section => section.Name);
        foreach (var pages in ErrorFiles.Values)
            pages.Consume("errorfile", values: 2);
        Caches = sections.Where(section => section.Head.Keyword == "cache")
            .DistinctBy(section => section.Name)
            .ToDictionary(section => section.Name);
        Resolvers = sections.Where(section => section.Head.Keyword == "resolvers").ToLookup(section => section.Name);
        (Variables, Rates) = (new ImportedVariables(sections), new RateImport(sections));
        _frontends = [.. sections.Where(section => section.IsFrontend && section.IsHttp)];
        _byStatsBackend = _frontends.ToLookup(frontend => frontend.Stats?.Backend);
        Routes = new ProxyRoutes(sections);
        Lists = new ListImport(warnings);
        HiddenLogValues = new HiddenLogValues(sections, warnings);
        Healthchecks = [.. sections.Where(section => section.Head.Keyword == "healthcheck")];
        _sharedBackends =
        [
            .. from section in sections
               from line in section.Lines
               where line.Keyword is "default_backend" or "use_backend" && line[1] != section.Name
               select line[1],
        ];
        Backends = sections.Where(section => section.IsBackend)
            .SelectMany(section => UseServerImport.CreateBackends(section).Prepend(section))
            .DistinctBy(section => section.Name)
            .ToDictionary(section => section.Name);
    }

    public HaproxyGlobals Global { get; }

    public ImportWarnings Warnings { get; }

    public required ImportMachine Machine { get; init; }

    public HostNameResolver HostNames { get; }

    public ProxyRoutes Routes { get; }

    public ListImport Lists { get; }

    public HiddenLogValues HiddenLogValues { get; }

    public ImmutableArray<HaproxySection> Healthchecks { get; }

    public LocalSockets Sockets { get; }

    public List<OriginalServer> OriginalServers { get; } = [];

    public ImportNames Names { get; } = new();

    public NamePlaceholders NamePlaceholders { get; } = new();

    public IReadOnlyDictionary<string, ImmutableArray<ImportedUser>> Userlists { get; }

    public IReadOnlyDictionary<string, HaproxySection> ErrorFiles { get; }

    public IReadOnlyDictionary<string, HaproxySection> Caches { get; }

    /// <summary>The backends by name, including those without servers.</summary>
    public IReadOnlyDictionary<string, HaproxySection> Backends { get; }

    public ILookup<string, HaproxySection> Resolvers { get; }

    public ImportedVariables Variables { get; }

    public RateImport Rates { get; }

    /// <summary>Caches, by frontend name, whether <see cref="ForwardedImport"/> needs rules.</summary>
    public ConcurrentDictionary<string, bool> NeedsForwardingRules { get; } = [];

    /// <summary>
    /// Returns the imported name of a backend and marks it as needed. Returns null if the backend does not exist, or is a TCP backend
    /// without servers.
    /// </summary>
    public string? BackendName(string name)
    {
        if (!Backends.TryGetValue(name, out var backend) || (!backend.IsHttp && Servers(backend).Count == 0))
            return null;
        _referencedBackends.Add(name);
        return Names.GetUniqueName(name);
    }

    /// <summary>True if the backend must be written: an imported frontend refers to it, or the file defines it with servers.</summary>
    public bool IsNeeded(HaproxySection backend) =>
        _referencedBackends.Contains(backend.Name) || (backend.GeneratedFrom is null && Servers(backend).Count > 0);

    /// <summary>True for a <c>backend</c> section, and for a <c>listen</c> section that another frontend uses as its backend.</summary>
    public bool HasOwnRules(HaproxySection section) => !section.IsFrontend || _sharedBackends.Contains(section.Name);

    /// <summary>Returns the HTTP frontends that may use a backend.</summary>
    public IEnumerable<HaproxySection> FrontendsOf(HaproxySection backend) =>
        Routes.FrontendsOf(backend.GeneratedFrom ?? backend.Name).Where(frontend => frontend.IsHttp).Union(_byStatsBackend[backend.Name]);

    /// <summary>Returns the <see cref="FrontendFacts.StaleSamples"/> of a frontend.</summary>
    public HashSet<string> StaleSamplesOf(HaproxySection frontend) =>
        _staleSamples.TryGetValue(frontend.Name, out var known) ? known : _staleSamples[frontend.Name] = [];

    /// <summary>True if all frontends use this error page, so that it need not be written for the backends too.</summary>
    public bool IsCommonErrorPage(Statement page)
    {
        _commonPages ??=
        [
            .. _frontends.Select(frontend => HttpSectionImport.ErrorPagesByStatus(frontend, this).Values.Select(each => each.Sequence))
                .DefaultIfEmpty([])
                .Aggregate((some, others) => [.. some.Intersect(others)]),
        ];
        return _commonPages.Contains(page.Sequence);
    }

    /// <summary>Returns the facts that hold for a backend's connections regardless of the frontend.</summary>
    public FrontendFacts FactsOf(HaproxySection backend) => new(
        "", backend.IsHttp, null, [], [], false, BackendName, AddPlaceholderBackend, Userlists, Variables, Rates,
        [.. FrontendsOf(backend).SelectMany(StaleSamplesOf)], WriteUserlist, HostNames, Lists);

    /// <summary>
    /// Returns the server lines of a backend with their imported names. HAProxy rejects duplicate names since version 1.8; earlier versions
    /// use both servers.
    /// </summary>
    public IReadOnlyList<(Statement Line, string Name)> Servers(HaproxySection backend)
    {
        if (_servers.TryGetValue(backend.Name, out var known))
            return known;
        foreach (var line in backend.Lines.Where(line => line.Keyword == "server" && !IsReachable(line[2])))
            Warnings.AddBlocker(line, "not imported: this kind of socket is not supported. Let the server listen on 127.0.0.1:PORT.");
        var names = new ImportNames();
        var seen = new HashSet<string>();
        return _servers[backend.Name] =
        [
            .. from line in backend.Lines
               where line.Keyword is "server" or "server-template" && line.Words.Length > 2 && IsReachable(line[2])
               select (line, names.GetUniqueName(seen.Add(line[1]) ? line[1] : Rename(line))),
        ];

        string Rename(Statement line)
        {
            var name = $"{line[1]}-{line.Line}";
            Warnings.AddNeedsAction(line, $"{line.Keyword} {line[1]}", $"the name is in use, so it becomes {name}. Update scripts.");
            return name;
        }
    }

    public string WriteUserlist(string name, IEnumerable<string> users)
    {
        _ha.GetOrAddBlock("userlists").GetOrAddBlock(Names.GetUniqueName(name)).SetList("users", users);
        return Names.GetUniqueName(name);
    }

    private bool IsReachable(string address) => !LocalSockets.IsSocket(address) || Sockets.GetServerAddress(address) is not null;

    /// <summary>Adds the backend of routes that the import has closed. The status reports them as not served.</summary>
    public string AddPlaceholderBackend() => _placeholder = AddEmptyBackend("nobody");

    /// <summary>If the import has closed nothing, the placeholder stands only for backends that had no server in HAProxy either.</summary>
    public void AllowUnclosedPlaceholder()
    {
        if (_placeholder is not null && !Warnings.MayHaveClosedRoute)
            _ha.GetOrAddBlock("backends").GetOrAddBlock(_placeholder).Set("may-be-empty", "on");
    }

    /// <summary>Adds the backend of connections for which HAProxy had no backend either.</summary>
    public string AddUnroutedBackend()
    {
        var name = AddEmptyBackend("unrouted");
        _ha.GetOrAddBlock("backends").GetOrAddBlock(name).Set("may-be-empty", "on");
        return name;
    }

    private string AddEmptyBackend(string preferredName)
    {
        var name = Names.GetUniqueName(Backends.ContainsKey(preferredName) ? $"{preferredName} placeholder" : preferredName);
        var server = _ha.GetOrAddBlock("backends").GetOrAddBlock(name).GetOrAddBlock("servers").GetOrAddBlock("none");
        server.SetQuoted("address", "127.0.0.1:1");
        server.Set("disabled", "true");
        return name;
    }
}
