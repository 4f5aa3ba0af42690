using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports the rules of an HTTP frontend, including those that select a backend.</summary>
/// <param name="backends">All backends in the file, by name.</param>
internal sealed class HttpFrontendRuleImport(
    HaproxySection section, FrontendFacts facts, IReadOnlyDictionary<string, HaproxySection> backends, ImportWarnings warnings)
{
    private readonly List<(string Backend, Formula When)> _chosen = [];
    private readonly List<ImportedRule> _useServerRules = [];
    private readonly List<ImportedRule> _useBackendRules = [];

    public List<ImportedRule> RequestRules { get; } = [];

    public List<ImportedRule> ResponseRules { get; } = [];

    public List<ImportedRule> ConnectionRules { get; } = [];

    public List<ImportedLimit> Limits { get; } = [];

    /// <summary>
    /// The access-control line that could not be imported and so causes the frontend to be closed; null if there is none.
    /// </summary>
    public Statement? ClosedBy { get; private set; }

    /// <summary>The condition under which <c>monitor-uri</c> responds with 503; null for never.</summary>
    public (Formula When, Statement At)? MonitorFail { get; private set; }

    /// <summary>The imported name of the default backend; null if there is none.</summary>
    public string? Backend { get; private set; }

    /// <summary>Returns the name of the default backend in the HAProxy file, or null if it has none.</summary>
    public static string? ReadDefaultBackend(HaproxySection section) =>
        section.Consume("default_backend")?[1] ?? (section.IsBackend && section.HasServers ? section.Name : null);

    public void Read()
    {
        var own = new SectionRuleImport(section, facts, "", warnings);
        own.Read();
        RequestRules.AddRange([.. facts.Captures.Select(StoreCapture), .. own.Rules]);
        ConnectionRules.AddRange(own.ConnectionRules);
        Limits.AddRange(own.Limits);
        ClosedBy = own.ClosedBy;
        foreach (var fail in section.Lines.Where(line => line.Words is ["monitor", "fail", ..]))
        {
            var when = own.Acls.ParseIfOrUnless(fail.Consume().WordsFrom(2), fail);
            if (when != Formula.False)
                MonitorFail = (Formula.Or(MonitorFail?.When ?? Formula.False, when.Approximate(widen: true)), fail);
            warnings.SetCause(fail, when.UnknownCause);
            if (!when.IsExact)
                warnings.AddBlocker(fail, $"{when.UnknownReasons}. The monitor URI reports failure until you correct monitor-fail.");
        }

        ReadUseBackend(own.Acls);
        foreach (var name in _chosen.Select(each => each.Backend).Append(ReadDefaultBackend(section)).OfType<string>().Distinct())
        {
            if (!backends.TryGetValue(name, out var backend))
                continue;
            if (backend.Stats is var (uri, statsBackend, at) && uri != section.Stats?.Uri)
            {
                var when = Formula.And(SelectionCondition(name), SectionRuleImport.StatsCondition(uri, at));
                _useServerRules.Add(new ImportedRule($"use-backend {facts.BackendName(statsBackend)}", when, at));
            }

            if (backend.Lines.Any(line => line.Keyword == "use-server"))
            {
                ReadUseServer(
                    backend,
                    backend == section ? own.Acls : new SectionAcls(backend, new AclCriterionImport(facts, name, isResponse: false)),
                    SelectionCondition(name));
            }
        }

        // The first matching use-backend rule wins.
        RequestRules.AddRange([.. _useServerRules, .. _useBackendRules]);
        var servesStatistics = section.FindBackends(backends).Prepend(section).Any(each => each.Stats is not null);
        ResponseRules.AddRange(ResponseRuleImport.Read(section, facts, "", warnings, servesStatistics));
    }

    private ImportedRule StoreCapture(CapturedHeader capture)
    {
        warnings.AddDifference(capture.Line, "response rules read the whole captured header. HAProxy truncates it to len.");
        var header = $"fhdr({capture.Name})";
        var exists = Formula.AclTest.Create("", [new AclLine(header, false, [])], capture.Line);
        return new ImportedRule($"set-var {capture.Variable} %[{header}]", exists, capture.Line);
    }

    private void ReadUseBackend(SectionAcls acls)
    {
        var defaultBackend = ReadDefaultBackend(section);
        var criteria = new AclCriterionImport(facts, "", isResponse: false);
        var choices = new UseBackendImport(section, acls, criteria, backends, defaultBackend, warnings)
        {
            ComputedNames = new ComputedNameImport(section, facts, backends),
        };
        foreach (var choice in choices.ReadAll())
        {
            var (line, backend, when) = choice;
            // Without a default backend, the remaining requests get 503 anyway.
            if (backend.Length == 0 && defaultBackend is null && when == Formula.True)
                break;
            _chosen.Add((backend, when));
            var name = choice.IsComputed ? RuleText.Quote(backend) : facts.BackendName(backend) ?? facts.ClosedBackend();
            _useBackendRules.Add(new ImportedRule($"use-backend {name}", when, line));
            if (when == Formula.True)
                break;
        }

        Backend = defaultBackend is null ? null : facts.BackendName(defaultBackend);
    }

    /// <summary>
    /// Returns the condition under which requests reach a backend. That happens if the first matching <c>use_backend</c> line names the
    /// backend, or if no line matches and it is the default backend.
    /// </summary>
    private Formula SelectionCondition(string backend)
    {
        var ways = _chosen.Select((choice, i) => (choice.Backend, choice.When, Before: _chosen.Take(i)))
            .Append((ReadDefaultBackend(section) ?? "", Formula.True, _chosen));
        return Formula.Or(
            ways.Where(way => way.Backend == backend)
                .Select(way => Formula.And([way.When, .. way.Before.Select(each => Formula.Not(each.When))]))
                .ToArray());
    }

    private void ReadUseServer(HaproxySection backend, SectionAcls acls, Formula chosen)
    {
        foreach (var line in backend.LinesOf("use-server"))
        {
            var when = acls.ParseIfOrUnless(line.Consume().WordsFrom(2), line);
            if (when.IsExact && facts.BackendName(UseServerImport.NameOf(backend, line)) is { } name)
                _useServerRules.Add(new ImportedRule($"use-backend {name}", Formula.And(chosen, when), line));
            else
                warnings.AddBlocker(line, "not imported: give the server its own backend, and select it with a use-backend rule.");
        }
    }
}
