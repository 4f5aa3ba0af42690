using System.Collections.Immutable;

namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// Reports repeated definitions in a keepalived file, and the cases that affect the file in which HaActors always behaves differently from
/// keepalived.
/// </summary>
internal static class KeepalivedDifferences
{
    /// <summary>Keeps the first definition of each name or address, so that a later one cannot overwrite parts of it.</summary>
    public static ImmutableArray<KeepalivedBlock> WithoutDuplicates(ImmutableArray<KeepalivedBlock> blocks, ImportWarnings warnings)
    {
        var seen = new HashSet<string>();
        var kept = ImmutableArray.CreateBuilder<KeepalivedBlock>();
        foreach (var block in blocks)
        {
            var isDefinition = block.Keyword is "vrrp_instance" or "vrrp_sync_group" or "vrrp_script" or "virtual_server" or "real_server";
            var protocol = block.FindLast("protocol")?.Head[1].ToUpperInvariant() ?? "TCP";
            if (isDefinition && !seen.Add($"{string.Join(' ', block.Head.Words)} {protocol}"))
                warnings.AddChanged(block.ConsumeAll(), "not imported: this block is already defined. Keep only one of the definitions.");
            else
                kept.Add(block.Keyword == "virtual_server" ? block with { Inner = WithoutDuplicates(block.Inner, warnings) } : block);
        }

        return kept.ToImmutable();
    }

    /// <summary>
    /// Removes the repetitions that keepalived ignores. A repeated setting usually overrides the earlier one, but for some settings
    /// keepalived keeps the first value.
    /// </summary>
    public static ImmutableArray<KeepalivedBlock> WithoutIgnoredRepetitions(
        Statement head, ImmutableArray<KeepalivedBlock> contents, ImportWarnings warnings)
    {
        var seen = new HashSet<string>();
        var isIgnored = contents.ToLookup(inner => KeepsFirst(head.Keyword, inner.Keyword) && !seen.Add(inner.Keyword));
        foreach (var ignored in isIgnored[true])
            warnings.AddNeedsAction(ignored.Head, "not imported: keepalived also uses only the first of these lines. Remove one.");
        return [.. isIgnored[false]];

        static bool KeepsFirst(string block, string keyword) => (block, keyword)
            is (_, "notify" or "notify_master" or "notify_backup" or "notify_fault" or "notify_stop" or "notify_up" or "notify_down")
            or ("vrrp_sync_group", "group")
            or ("vrrp_track_process" or "vrrp_track_file" or "track_file", "process" or "file" or "weight")
            or ("DNS_CHECK", "name");
    }

    /// <summary>
    /// Reports the differences from keepalived. Call this after the translation, because only lines that were translated are reported.
    /// </summary>
    public static void Report(ImmutableArray<KeepalivedBlock> blocks, ImportWarnings warnings)
    {
        foreach (var (line, inner) in blocks.Where(block => block.Head.IsConsumed(0)))
        {
            if (line.Keyword is "HTTP_GET" or "SSL_GET")
                warnings.AddDifference(line, "HTTP checks use HTTP/1.1, and their timeout covers the whole check instead of each step.");
            else if (line.Keyword == "SMTP_CHECK")
                warnings.AddDifference(line, "the timeout of an SMTP check covers the whole check instead of each step.");
            else if (line.Keyword.Split('_')[0] == "notify")
                ReportProgram(line, warnings);
            if (line.Keyword is "HTTP_GET" or "SSL_GET" && !inner.Any(url => url.Keyword == "url" && url.FindLast("path") is not null))
                warnings.AddDifference(line, "an HTTP checker without a url path requests /. keepalived ignores such a checker.");
            if (line.Keyword.Split('_')[0] is "notify" or "script" || line.Keyword == "misc_path")
                ReportCommandLine(line, warnings);
            Report(inner, warnings);
        }
    }

    /// <summary>keepalived 2 takes one word or quoted string as the command line, and runs it without a shell (notify.c).</summary>
    private static void ReportCommandLine(Statement line, ImportWarnings warnings)
    {
        if (line.Keyword is "script" or "misc_path" && line.Words.Length > 2 && line.IsConsumed(2))
        {
            warnings.AddChanged(
                line, line.Keyword, "the program now receives its unquoted arguments, which keepalived 2 drops. Check that it needs them.");
        }

        if (!line[1].StartsWith('<') && line[1].AsSpan().ContainsAny("|&;<>$`*?("))
        {
            warnings.AddDifference(line, "commands with shell syntax run in /bin/sh. keepalived 2 passes that syntax to the program as "
                + "plain arguments. Check that each command works in a shell.");
        }
    }

    private static void ReportProgram(Statement line, ImportWarnings warnings)
    {
        warnings.AddDifference(line, "notify programs are stopped after notify-timeout. Raise that timeout if a program needs more time.");
        if (line.Keyword == "notify")
            warnings.AddDifference(line, "notify programs receive the priority that the cluster assigns, not the one in the file.");
        if (ReplacedPrograms.FindMentioned(line[1]) is { } program)
            warnings.AddNeedsAction(line, $"the program appears to control {program}, which HaActors replaces. Update or remove it.");
    }
}
