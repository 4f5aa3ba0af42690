using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Review;

/// <summary>Gives each blocker a way on: lines to paste, or what would be lost without an equivalent.</summary>
internal static class CorrectionTemplates
{
    private static readonly Correction VirtualList = new("A list with virt@ exists only in HAProxy's memory. Create an empty file, write "
        + "its path in place of that name in a copy of the file and in your scripts, and import the copy.");

    public static Blocker Complete(Blocker blocker, Translation translation)
    {
        if (blocker.At is not { } at)
            return blocker;
        if (blocker.Cause == BlockerCause.BoundInterface && blocker.Text.StartsWith("bind … interface", StringComparison.Ordinal))
            return blocker with { Corrections = InterfaceAdvice.Describe(at, translation.Interfaces) };
        if (blocker.Cause == BlockerCause.UnreadableFile && blocker.Text.Contains("virt@", StringComparison.Ordinal))
            return blocker with { Corrections = [VirtualList] };
        // A Lua call that reads a variable must not be told to stay.
        var isScript = blocker.Cause == BlockerCause.VariableOfScript && at.Words.Any(ImportedVariables.CallsLua);
        var input = isScript ? null : FindInputCorrection(blocker.Cause, translation);
        if (input is not null && (blocker.Closure is not null || blocker.Corrections is [_, ..]))
            return blocker with { Corrections = [input] };
        var script = ScriptAdvice.Find(blocker, translation.Haproxy);
        if (blocker.Closure is { } closure)
            return blocker with { Corrections = [.. ListWaysToOpen(blocker, closure, script, translation)] };
        if (blocker.Corrections is [_, ..])
            return blocker;
        var loss = Consequences.Describe(at, blocker.Cause);
        Correction[] ways = (input ?? FindReplacement(at, blocker.Cause) ?? FindEntry(at) ?? script) is { } way
            ? [way, new Correction($"Otherwise, {loss}.")]
            : [new Correction($"This has no equivalent. After a switch, {loss}.")];
        return blocker with { Corrections = ways };
    }

    /// <summary>Returns null unless the line could be translated, and the cause is in another part of the input.</summary>
    public static Correction? FindInputCorrection(BlockerCause cause, Translation translation) => cause switch
    {
        BlockerCause.UnsetVariable =>
            new("Load the variables of HAProxy's service, and import again. On Debian:", "set -a; . /etc/default/haproxy; set +a"),
        BlockerCause.MissingSection => new("Import again with a --haproxy for each -f that this shows:", "ps -o args= -C haproxy"),
        BlockerCause.UnreadableFile when translation.Haproxy.Lines.Any(line => line is "default-path config" or "default-path parent") =>
            new("With default-path, keep a corrected copy of the HAProxy file beside the original. Otherwise copy that file to this "
                + "machine. Then import again as root."),
        BlockerCause.UnreadableFile => new("Copy that file to this machine, and import again as root."),
        BlockerCause.RelativePath =>
            new("Import again in the folder in which HAProxy starts, or write absolute paths in a copy of the file."),
        BlockerCause.VariableOfScript => ScriptAdvice.BlameScripts(translation.Haproxy),
        BlockerCause.ListEntry => new("Keep this line. Rewrite or remove those entries in the list, and import again. "
            + "In a list that refuses clients, a removal admits those that only such an entry matches."),
        _ => null,
    };

    private static IEnumerable<Correction> ListWaysToOpen(Blocker blocker, Closure closure, Correction? script, Translation translation)
    {
        if ((FindReplacement(blocker.At!, blocker.Cause) ?? script) is { } replacement)
            yield return replacement;
        yield return DeletionAdvice.Describe(blocker);

        // Beside another closure, these settings would leave clients refused, or drop a second guard.
        if (closure.Reopening is not { } reopening || translation.Warnings.Closures.Count() > 1)
            yield break;
        yield return reopening;
        if (ListEmptyDefaults(translation.Ha) is [_, ..] lines)
            yield return new("For clients that get no server, add:", lines);
    }

    /// <summary>A reopened frontend whose default backend only refuses clients would count as not served.</summary>
    private static string[] ListEmptyDefaults(HoconBlock ha) =>
    [
        .. from frontend in ha.EntriesOf("frontends")
           where frontend.Block!.GetValue("mode") == "tcp" && frontend.Block.GetItems("connection-rules") is [{ At: null }, ..]
           join backend in ha.EntriesOf("backends") on frontend.Block!.GetValue("backend") equals backend.Key
           where backend.Block!.EntriesOf("servers") is [{ At: null }]
           select $"ha.backends.{backend.Key}.may-be-empty = on",
    ];

    private static Correction? FindReplacement(Statement at, BlockerCause cause) => at.Words switch
    {
        ["stick", _, var key, ..] when IsHttpKey(key) => ReplaceByCookie("this backend's stick lines"),
        ["appsession", ..] => ReplaceByCookie("this line"),
        ["vrrp_mcast_group4", ..] => new("Move keepalived to the standard group first. No other router there may have this ID. Stop "
            + "keepalived on the standby. On the master, remove this line and reload keepalived; the VIP is then absent for about 3 s. "
            + "Remove the line on the standby, start keepalived, and import again."),
        ["option", "originalto"] => Replace("http-request add-header X-Original-To %[dst]"),
        ["monitor-net", var network] => Replace($"http-request return status 200 if {{ src {network} }}"),
        [_, "replace-header", var name, _, var value] when AddsSecureFlag(name, value) =>
            Replace($"{at.Keyword} replace-header Set-Cookie (.*) '\\1; Secure'"),
        [_, "del-header", _, "-m", ..] =>
            new("A pattern of names has no equivalent. Write one del-header line for each name in a copy of the file, and import that."),
        ["server", ..] when cause == BlockerCause.SettingOfOneServer =>
            new("Settings for one server have no equivalent. Give all the same ones in a copy of the file, and import that."),
        _ when cause == BlockerCause.ComputedSni => new(
            "If the request's host is the right name, set mode http and write sni req.hdr(host) in a copy of the file, and import that."),
        _ when cause == BlockerCause.CommonLogFormat => new("Delete this line in a copy of the file, and import that. For HTTP, set "
            + "log-format = combined in the result. TCP connections are logged as with option tcplog."),
        _ when cause == BlockerCause.NeedsModeHttp => new(
            "If the port carries only HTTP, set this in the section and its backends in a copy of the file, and import that:", "mode http"),
        _ => null,
    };

    private static bool IsHttpKey(string key) => key.Split('(')[0].Split('.')[^1] is "cook" or "cookie" or "set-cookie" or "scook"
        or "urlp" or "url_param";

    private static bool AddsSecureFlag(string header, string value) =>
        $"{header}:{value}".Replace(" ", "").Equals(@"Set-Cookie:\1;Secure", StringComparison.OrdinalIgnoreCase);

    private static Correction ReplaceByCookie(string lines) => new(
        $"If the clients keep cookies, replace {lines} in a copy of the file, and import that:", "cookie SERVERID insert indirect nocache");

    private static Correction Replace(string by) => new("Replace this line in a copy of the file, and import that:", by);

    private static Correction? FindEntry(Statement at) =>
        FindEntryTemplate(at) is { } line ? new("Add to the node's file, with your values in place of the capitals:", line) : null;

    private static string? FindEntryTemplate(Statement at) => at.Keyword switch
    {
        "vrrp_instance" => "ha.vips.NAME { id = ID, protocol = vrrp2, addresses = [\"ADDRESS/LENGTH\"] }",
        "virtual_server" => "ha.frontends.NAME { bind = [\"ADDRESS:PORT\"], mode = MODE, backend = BACKEND }",
        "track_bfd" or "full_command" => "ha.track.NAME { type = script, command = \"/PATH/OF/A/TEST\" }",
        "authentication" or "auth_pass" => "ha.vips.NAME.password = \"PASSWORD\"",
        _ => null,
    };
}
