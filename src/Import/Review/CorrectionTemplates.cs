namespace HaActors.Import.Review;

/// <summary>Shows where and in which form to write a line that the import could not translate.</summary>
internal static class CorrectionTemplates
{
    private static readonly string[] Kinds = ["frontends", "backends", "vips"];

    public static Blocker Complete(Blocker blocker, HoconBlock ha)
    {
        if (blocker.Text.EndsWith(ClosedFrontend.Notice, StringComparison.Ordinal) && ListEmptyDefaults(ha) is [_, ..] lines)
            return blocker with { Corrections = [.. blocker.Corrections, new Correction("For clients that get no server, add:", lines)] };
        if (blocker is not { Corrections: [], At: { } at })
            return blocker;
        if (FindEntryTemplate(at) is { } whole)
            return blocker with { Corrections = [new Correction("Write:", whole)] };

        var before = from kind in Kinds
                     from each in ha.EntriesOf(kind)
                     where each.At?.File == at.File && each.At.Line <= at.Line && (kind == "backends" || at.Keyword != "server")
                     select new { Path = $"ha.{kind}.{each.Key}", Block = each.Block!, each.At!.Line };
        if (before.MaxBy(each => each.Line) is not { } entry || FindKeyTemplate(at, entry.Block.GetValue("mode")) is not { } template)
            return blocker;

        var standIn = entry.Block.GetItems("rules").Concat(entry.Block.GetItems("connection-rules"))
            .LastOrDefault(rule => at.IsOnLineOf(rule.At));
        var instruction = standIn is null ? $"Write in {entry.Path}:" : $"Write in {entry.Path}, instead of the rule {standIn}:";
        return blocker with { Corrections = [new Correction(instruction, template)] };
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

    private static string? FindEntryTemplate(Statement at) => at.Keyword switch
    {
        "vrrp_instance" => "ha.vips.NAME { id = ID, protocol = vrrp2, addresses = [\"ADDRESS/LENGTH\"] }",
        "frontend" or "listen" or "virtual_server" => "ha.frontends.NAME { bind = [\"ADDRESS:PORT\"], mode = MODE, backend = BACKEND }",
        "default_backend" => $"ha.backends.{ImportNames.Sanitize(at[1])}.servers.NAME.address = \"HOST:PORT\"",
        "track_bfd" or "full_command" => "ha.track.NAME { type = script, command = \"/PATH/OF/A/TEST\" }",
        _ => null,
    };

    private static string? FindKeyTemplate(Statement at, string mode)
    {
        var rules = mode == "tcp" ? "connection-rules" : "rules";
        return at.Keyword switch
        {
            "use_backend" or "use-server" => $"{rules} += \"use-backend BACKEND if {{ CONDITION }}\"",
            "http-request" or "tcp-request" or "redirect" => $"{rules} += \"ACTION if {{ CONDITION }}\"",
            "server" or "dispatch" => "servers.NAME.address = \"HOST:PORT\"",
            "monitor" => "monitor-fail = \"{ CONDITION }\"",
            "authentication" or "auth_pass" => "password = \"PASSWORD\"",
            _ => null,
        };
    }
}
