namespace HaActors.Import.Review;

/// <summary>Gives each blocker a way on: lines to paste, or what would be lost without an equivalent.</summary>
internal static class CorrectionTemplates
{
    public static Blocker Complete(Blocker blocker, HoconBlock ha)
    {
        if (blocker.Corrections is [_, ..] && FindInputCorrection(blocker.Text) is { } input)
            return blocker with { Corrections = [input] };
        if (blocker.Text.EndsWith(ClosedFrontend.Notice, StringComparison.Ordinal) && ListEmptyDefaults(ha) is [_, ..] lines)
            return blocker with { Corrections = [.. blocker.Corrections, new Correction("For clients that get no server, add:", lines)] };
        if (blocker is not { Corrections: [], At: { } at })
            return blocker;
        var loss = Consequences.Describe(at, blocker.Text);
        Correction[] ways = (FindInputCorrection(blocker.Text) ?? FindReplacement(at, blocker.Text) ?? FindEntry(at)) is { } way
            ? [way, new Correction($"Otherwise, {loss}.")]
            : [new Correction($"This has no equivalent. After a switch, {loss}.")];
        return blocker with { Corrections = ways };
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

    /// <summary>These lines can be translated, but the import lacked a part of its input.</summary>
    private static Correction? FindInputCorrection(string text)
    {
        if (text.Contains("HAProxy's environment", StringComparison.Ordinal))
            return new("Load the variables of HAProxy's service, and import again. On Debian:", "set -a; . /etc/default/haproxy; set +a");
        if (text.Contains("not defined", StringComparison.Ordinal) || text.Contains("all files together", StringComparison.Ordinal))
            return new("Import again with a --haproxy for each -f that this shows:", "ps -o args= -C haproxy");
        return text.Contains("cannot be read", StringComparison.Ordinal)
            ? new("Copy that file to this machine, and import again as root.")
            : null;
    }

    private static Correction? FindReplacement(Statement at, string text) => at.Words switch
    {
        ["stick", _, var key, ..] when IsHttpKey(key) => ReplaceByCookie("this backend's stick lines"),
        ["appsession", ..] or ["balance", "url_param", ..] => ReplaceByCookie("this line"),
        ["option", "originalto"] => Replace("http-request add-header X-Original-To %[dst]"),
        ["monitor-net", var network] => Replace($"http-request return status 200 if {{ src {network} }}"),
        [_, "replace-header", var name, _, var value] when AddsSecureFlag(name, value) =>
            Replace($"{at.Keyword} replace-header Set-Cookie (.*) '\\1; Secure'"),
        [_, "del-header", _, "-m", ..] =>
            new("A pattern of names has no equivalent. Write one del-header line for each name in a copy of the file, and import that."),
        ["server", ..] when text.Contains("separate backend", StringComparison.Ordinal) =>
            new("Settings for one server have no equivalent. Give all the same ones in a copy of the file, and import that."),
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
