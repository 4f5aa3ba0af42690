using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Import.Hfm;

/// <summary>
/// <c>haactors import --hfm</c>: converts each rule of hfm (High Frequency Monitor) to a backend with one server. The rule's test program
/// becomes the health check, and its change commands become <c>notify-up</c> and <c>notify-down</c>.
/// </summary>
internal sealed partial class HighFrequencyMonitorImport
{
    // The settings that a rule inherits from its group and the file (hfm, configuration.go).
    private static readonly string[] Inherited =
    [
        "status", "runs", "start_delay", "interval", "interval_fail", "timeout_int", "timeout_kill", "change_success_debounce",
        "change_fail_debounce",
    ];

    private readonly HoconBlock _ha;
    private readonly ImportWarnings _warnings;
    private readonly ImportNames _names = new();

    private HighFrequencyMonitorImport(HoconBlock ha, ImportWarnings warnings)
    {
        _ha = ha;
        _warnings = warnings;
    }

    /// <param name="ha">The <c>ha</c> block to fill.</param>
    public static void Read(string file, string text, HoconBlock ha, ImportWarnings warnings) =>
        new HighFrequencyMonitorImport(ha, warnings)
            .ImportGroup(HighFrequencyMonitorParser.Read(file, text, warnings), ImmutableDictionary<string, ConfigField>.Empty, []);

    private void ImportGroup(
        ImmutableArray<ConfigField> fields, ImmutableDictionary<string, ConfigField> outer, ImmutableArray<string> path)
    {
        var known = outer;
        foreach (var field in fields.Where(field => field.Inner is null))
        {
            if (Inherited.Contains(field.Key))
                known = known.SetItem(field.Key, field);
            else
                _warnings.AddChanged(field.At, field.Key, "not imported: rules do not inherit this setting.");
        }

        foreach (var field in fields.Where(field => field.Inner is not null))
        {
            var inner = field.Inner!.Value;
            if (inner.Any(own => own.Key == "test"))
                ImportRule(field, inner, known, path.Add(field.Key));
            else
                ImportGroup(inner, known, path.Add(field.Key));
        }
    }

    private void ImportRule(
        ConfigField rule, ImmutableArray<ConfigField> own, ImmutableDictionary<string, ConfigField> inherited, ImmutableArray<string> path)
    {
        var all = own.Aggregate(inherited, (fields, field) => fields.SetItem(field.Key, field));
        var name = string.Join('/', path);
        if (GetText(all, "status") is "disabled")
        {
            _warnings.AddCosmetic(rule.At, name, "not imported: the rule is disabled.");
            return;
        }

        var backend = _ha.GetOrAddBlock("backends").GetOrAddBlock(_names.GetUniqueName(name), rule.At);
        var check = backend.GetOrAddBlock("check");
        check.Set("type", "program");
        var (command, arguments) = ProgramImport.FromArguments([GetText(all, "test") ?? "", .. GetValues(all, "test_arguments")]);
        check.SetQuoted("command", command);
        if (!arguments.IsEmpty)
            check.SetList("arguments", arguments);
        WriteTiming(check, all);
        WriteChangeCommand(backend, all, "change_success", "notify-up");
        WriteChangeCommand(backend, all, "change_fail", "notify-down");
        if (backend.Has("notify-up") || backend.Has("notify-down"))
            backend.Set("notify-first", "true");
        if (GetText(all, "status") is ("always-fail" or "always-success") and var status)
        {
            _warnings.AddChanged(all["status"].At, $"{name}: status = {status}",
                "the change command runs after the first check and on changes, not after every check.");
        }

        var server = backend.GetOrAddBlock("servers").GetOrAddBlock(new ImportNames().GetUniqueName(path[0]));
        server.SetQuoted("address", InferAddress(all, path[0], rule.At));
        foreach (var field in all.Values.Where(field => !IsKnown(field)))
            _warnings.AddChanged(field.At, $"{name}: {field.Key}", "not imported: unknown key or value.");
    }

    private static bool IsKnown(ConfigField field) => field.Key switch
    {
        "test" or "test_arguments" or "change_success" or "change_success_arguments" or "change_fail" or "change_fail_arguments"
            or "interval" or "interval_fail"
            or "timeout_int" or "timeout_kill" or "start_delay" or "change_success_debounce" or "change_fail_debounce" => true,
        "status" => field.Values is ["enabled" or "always-fail" or "always-success"],
        "runs" => true,
        _ => false,
    };

    private void WriteTiming(HoconBlock check, ImmutableDictionary<string, ConfigField> all)
    {
        // In hfm the interval and the timeout both default to 0, which means no pause between runs and no timeout.
        var inter = Read("interval") is { Ticks: > 0 } interval ? interval : TimeSpan.FromSeconds(1);
        var timeout = Read("timeout_int") is { Ticks: > 0 } given ? given : inter;
        check.Set("inter", ImportDurations.Format(inter));
        check.Set("timeout", ImportDurations.Format(timeout));
        WriteDuration("interval_fail", "downinter", TimeSpan.FromMilliseconds(10));
        WriteDuration("start_delay", "start-delay", TimeSpan.Zero);
        if (Read("timeout_kill") is { } kill && kill - (Read("timeout_int") ?? TimeSpan.Zero) is var after && after > TimeSpan.Zero)
            check.Set("kill-after", ImportDurations.Format(after));
        if (GetText(all, "runs") is { } runs && runs != "0")
            check.Set("runs", runs);
        if (GetText(all, "status") is ("always-fail" or "always-success") and var status)
            check.Set("status", status);
        check.Set("rise", GetText(all, "change_success_debounce") ?? "1");
        check.Set("fall", GetText(all, "change_fail_debounce") ?? "1");

        TimeSpan? Read(string key)
        {
            var duration = GetText(all, key) is { } text ? ImportDurations.TryParse(text, 1000) : null;
            if (duration is null && all.TryGetValue(key, out var field))
                _warnings.AddChanged(field.At, $"{key} = {string.Join(' ', field.Values)}", "not imported: not a duration.");
            return duration;
        }

        void WriteDuration(string key, string targetKey, TimeSpan min)
        {
            if (Read(key) is { } duration)
                check.Set(targetKey, ImportDurations.Format(duration < min ? min : duration), all[key].At);
        }
    }

    private static void WriteChangeCommand(HoconBlock backend, ImmutableDictionary<string, ConfigField> all, string key, string targetKey)
    {
        if (GetText(all, key) is not { } program)
            return;
        var (command, arguments) = ProgramImport.FromArguments([program, .. GetValues(all, key + "_arguments")]);
        backend.SetList(targetKey, [command, .. arguments]);
    }

    /// <summary>
    /// Infers the address of the monitored service. hfm has no setting for that address, but the test's arguments usually contain it in a
    /// URL.
    /// </summary>
    private string InferAddress(ImmutableDictionary<string, ConfigField> all, string group, Statement at)
    {
        foreach (var argument in GetValues(all, "test_arguments"))
        {
            if (UrlPattern().IsMatch(argument) && Uri.TryCreate(argument, UriKind.Absolute, out var uri) && uri.Port > 0)
                return $"{uri.Host}:{uri.Port}";
        }

        // Use a placeholder address. The check runs a program and ignores the address, which would matter only if traffic were sent to this
        // backend.
        var address = $"{new ImportNames().GetUniqueName(group)}:1";
        _warnings.AddNeedsAction(at, group, $"the server address is unknown. Replace {address} before you send traffic to this backend.");
        return address;
    }

    private static string? GetText(ImmutableDictionary<string, ConfigField> all, string key) =>
        all.TryGetValue(key, out var field) && field.Values.Length == 1 ? field.Values[0] : null;

    private static ImmutableArray<string> GetValues(ImmutableDictionary<string, ConfigField> all, string key) =>
        all.TryGetValue(key, out var field) ? field.Values : [];

    [GeneratedRegex("^[a-z]+://")]
    private static partial Regex UrlPattern();
}
