using System.Collections.Immutable;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Scripts;
using HaActors.Proxy.Tracing;

namespace HaActors.Proxy;

/// <content>Traces routes, and runs the examples of scripts in a data plane of their own, which has no sockets.</content>
public sealed partial class DataPlane
{
    // No entry of a configuration can have this name.
    private const string ExampleName = "(example)";

    private readonly ScriptRegistry _scripts;

    public ImmutableArray<RouteStep> TraceRoute(RouteQuery query)
    {
        lock (_lock)
        {
            if (_disposed || _frontends.Find(query.Frontend, loop: 0) is not { } frontend)
                return [new RouteStep("result", $"The connection is refused, because frontend {query.Frontend} is not open.")];
            return RunOnFirstLoop(new RouteTracer(Loops[0], frontend, query).Trace);
        }
    }

    /// <summary>Loads each script, and runs its examples. A script that cannot be loaded has one result.</summary>
    public static ImmutableArray<ExampleResult> TestScripts(ImmutableArray<ScriptEntry> scripts)
    {
        using var plane = new DataPlane(loops: 1);
        return [.. scripts.SelectMany(plane.Test)];
    }

    internal static ImmutableArray<ExampleResult> TestScripts(ProxyQuery.TestScripts query)
    {
        ImmutableArray<ExampleResult> results = [];
        new FileSnapshot(query.Maps).Replay(() => results = TestScripts(query.Scripts));
        return results;
    }

    private static FrontendSettings CreateFrontendFor(ScriptSettings script)
    {
        var timeout = TimeSpan.FromSeconds(1);
        return new FrontendSettings(ExampleName, [], ExampleName, MaxConnections: 1, new TrafficTimeouts(timeout, timeout, timeout))
        {
            ConnectionRules = ListRules(ScriptHandler.OnConnection, RuleKind.Connection),
            Login = new(LoginProtocol.Imap) { Script = ListRules(ScriptHandler.OnLogin, RuleKind.Connection).FirstOrDefault() },
            Http = new HttpSettings
            {
                RulesSeeChanges = true,
                Rules = ListRules(ScriptHandler.OnRequest, RuleKind.Request),
                ResponseRules = ListRules(ScriptHandler.OnResponse, RuleKind.Response),
            },
        };

        ImmutableArray<HttpRule> ListRules(ScriptHandler handler, RuleKind kind) =>
            script.Handlers.Contains(handler) ? [new HttpRule(null, new ScriptAction(script, handler, kind))] : [];
    }

    private List<ExampleResult> Test(ScriptEntry entry)
    {
        var (script, examples) = entry;
        var pools = script.Backends.Append(ExampleName).Distinct()
            .ToImmutableDictionary(name => name, name => new ServerPool(name, BalanceAlgorithm.RoundRobin, []));
        try
        {
            Apply(new ProxyConfiguration([CreateFrontendFor(script)], pools, ClientLists.None), _ => []);
        }
        catch (ListenException error)
        {
            return [new ExampleResult(script.Name, "", [], [error.Message])];
        }

        var frontend = _frontends.Find(ExampleName, loop: 0)!;
        return [.. examples.Select(example => new ExampleResult(script.Name, example.Name, example.Expected, Run(example)))];

        ImmutableArray<string> Run(ScriptExample example) => RunOnFirstLoop(new ExampleRunner(Loops[0], frontend, example).Run);
    }

    // As a task, so that an exception reaches the caller instead of stopping the event loop.
    private T RunOnFirstLoop<T>(Func<T> work)
    {
        var task = new Task<T>(work);
        Loops[0].Post(_ => task.RunSynchronously(TaskScheduler.Default));
        return task.WaitAsync(LoopGroup.ChangeTimeout).GetAwaiter().GetResult();
    }
}
