using HaActors.Net.Model;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Scripts;

namespace HaActors.Proxy.Actions;

/// <summary>Calls a handler of a script. It counts as a guard, because any script can refuse or fail.</summary>
public sealed record ScriptAction(ScriptSettings Settings, ScriptHandler Handler, RuleKind Kind) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "script NAME",
        "Calls on_request, on_response or on_connection of an entry of ha.scripts.",
        "script tenants if { path-beg /app/ }",
        [.. Messages, .. Connections],
        call => call.Arguments is [var name] ? Create(call.FindScript(name), call.Kind) : null);

    public override ScriptSettings Script => Settings;

    public override ActionTraits Traits => ActionTraits.Blocks | ActionTraits.Edits | Handler switch
    {
        ScriptHandler.OnRequest => MessageTraits | If(ActionTraits.RewritesPath, "set_path"),
        ScriptHandler.OnResponse => MessageTraits,
        _ => Kind == RuleKind.Connection && Handler == ScriptHandler.OnConnection ? If(ActionTraits.ReadsServerName, "server_name") : 0,
    };

    private ActionTraits MessageTraits => If(ActionTraits.SetsVariable, "set_var") | If(ActionTraits.ReadsPath, "path", "get", "var");

    /// <exception cref="FormatException">The script lacks the handler, or needs what this kind of rule cannot do.</exception>
    public static ScriptAction Create(ScriptSettings script, RuleKind kind, ScriptHandler? handler = null)
    {
        handler ??= kind switch
        {
            RuleKind.Request or RuleKind.BackendRequest => ScriptHandler.OnRequest,
            RuleKind.Response => ScriptHandler.OnResponse,
            _ => ScriptHandler.OnConnection,
        };
        if (!script.Handlers.Contains(handler.Value))
            throw new FormatException($"{script.Name}: {script.FileName} defines no function {ScriptSettings.NameOf(handler.Value)}");
        return kind == RuleKind.BackendRequest && script is { Backends: [_, ..] } && !script.Handlers.Contains(ScriptHandler.OnConnection)
            ? throw new FormatException($"{script.Name}: only a frontend's rules can select its backends; in a site, call ha.use_route")
            : new ScriptAction(script, handler.Value, kind);
    }

    public override IEnumerable<string> ListBackends() => BoundScript.MaySelectBackend(Handler, Kind) ? Settings.Backends : [];

    public override TextFormat ParseText() => TextFormat.Parse(string.Concat(Settings.Maps.Select(map => $"%[src,map({map.File})]")));

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        var script = new ScriptRule(new BoundScript(Settings, Handler, Kind, environment));
        return new Compiled(script);
    }

    private ActionTraits If(ActionTraits trait, params string[] functions) => functions.Any(Settings.Functions.Contains) ? trait : 0;

    private sealed class Compiled(ScriptRule script) : CompiledResponse(script.Respond)
    {
        public override bool TryApply(MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor) =>
            script.TryApply(changes, message, ref cursor);

        public override bool Admits(scoped in MessageView connection, ref IRuleBackend? backend) => script.Admits(connection, ref backend);

        public override bool StillAdmits(scoped in MessageView connection) => script.StillAdmits(connection);

        public override bool? AdmitsLogin(scoped in MessageView connection, ReadOnlySpan<byte> user, ReadOnlySpan<byte> name) =>
            script.AdmitsLogin(connection, user, name);
    }
}
