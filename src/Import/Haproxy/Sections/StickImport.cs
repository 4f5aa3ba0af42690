using System.Globalization;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports the <c>stick-table</c> and <c>stick on</c> of a backend (HAProxy manual, section 4.2).</summary>
internal static class StickImport
{
    public static void Write(HaproxySection section, HoconBlock backend, HaproxyFile file)
    {
        // Without a stick rule the table only holds counters for rules, which are imported separately.
        if (section.Lines.FirstOrDefault(line => line.Keyword == "stick") is not { } stick)
            return;
        if (section.LinesOf("stick").All(line => line[1] == "store-request"))
        {
            foreach (var line in section.LinesOf("stick"))
                file.Warnings.AddCosmetic(line, "not imported: without stick match, the stored entries select no server.");
            section.FindLast("stick-table")?.Consume();
            return;
        }

        if (stick.Words is ["stick", "on", "dst"])
        {
            WriteSingleActiveServer(stick, backend, file.Warnings);
            return;
        }

        var learned = FindLearnedKey(section);
        stick = learned?.Match ?? stick;
        var table = file.Backends.GetValueOrDefault(TableOf(stick, section))?.FindLast("stick-table");
        var keys = new TableKeyImport(table);
        if (stick.Words is not ["stick", "on" or "match" or "store-request", var expression, ..]
            || TranslateKey(expression, learned?.Key, keys, section, file) is not { } key)
        {
            const string text = "this key has no equivalent. Imported as stick = \"on src\".";
            foreach (var line in section.LinesOf("stick").Where(line => line == stick || IsTlsSessionId(line[2])))
                file.Warnings.AddLoss(line, text, isHarmless: IsTlsSessionId(line[2]));
            backend.SetQuoted("stick", "on src");
            return;
        }

        var rules =
            section.Lines.Where(line => line.Words is ["stick", "on" or "match" or "store-request", var same, ..] && same == expression);
        var kinds = rules.Select(line => line.Consume(3)[1]).ToArray();
        if (learned?.Store is { } store)
            store.Consume();
        else if (kinds is [not "on"])
            file.Warnings.AddChanged(stick, $"{stick}", "imported as stick on, which both stores and matches entries.");
        var setting = learned is null ? $"on {key}" : Array.TrueForAll(kinds, kind => kind == "match") ? $"learn {key}" : $"on {key} learn";
        backend.SetQuoted("stick", setting + TranslateCondition([.. rules], section, backend, file), stick);
        var owner = stick.ConsumeOption("table") ?? section.Name;
        if (owner != section.Name)
        {
            file.Warnings.AddLoss(
                stick, $"stick … table {owner}", "backends do not share a table, so a client may get a different server in each.",
                isHarmless: !file.Backends.Values.Any(other => other.Name != section.Name && SticksIn(other, owner)));
        }

        if (table is null)
            return;
        // Only a header or cookie that is not learned has a length.
        var hasLength = learned is null && key != "src" && !key.Contains("%[");
        if (!hasLength)
            keys.ReportLength(expression, file.Warnings);
        WriteTable(table.Consume(1), backend.GetOrAddBlock("stick-table"), key == "src" ? "ip" : "string", hasLength);
    }

    /// <summary>Finds a cookie or header that one line stores from every response, and that another line matches in requests.</summary>
    private static (Statement Store, Statement Match, string Key)? FindLearnedKey(HaproxySection section)
    {
        foreach (var store in section.LinesOf("stick").Where(line => section.IsHttp && line[1] == "store-response"))
        {
            if (store.Words.Length != (store[3] == "table" ? 5 : 3) || NameOf(store[2]) is not { } key)
                continue;
            var comparison = key is ['h', ..] ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
            var matches = section.LinesOf("stick").Where(line => line[1] is "on" or "match" && key.Equals(NameOf(line[2]), comparison));
            if (matches.FirstOrDefault(line => TableOf(line, section) == TableOf(store, section)) is { } match)
                return (store, match, key);
        }

        return null;

        static string? NameOf(string expression) => Sample.Parse(expression) switch
        {
            { Converters: [], Fetch: { Name: "cook" or "res.cook" or "scook" or "cookie" or "set-cookie", Arguments: [var name] } } =>
                $"cook({name})",
            { Converters: [], Fetch: { Name: "hdr", Arguments: [var name] } } => $"hdr({name})",
            _ => null,
        };
    }

    /// <summary>Returns the text to append. A condition that is not translated stays unconsumed, so that it is reported.</summary>
    private static string TranslateCondition(Statement[] lines, HaproxySection section, HoconBlock backend, HaproxyFile file)
    {
        var words = SectionRuleImport.SplitCondition(lines[0].Words).When;
        if (words.IsEmpty || !lines.All(line => SectionRuleImport.SplitCondition(line.Words).When.SequenceEqual(words)))
            return "";
        var criteria = new AclCriterionImport(file.FactsOf(section), section.Name, isResponse: false);
        var when = new SectionAcls(section, criteria).ParseIfOrUnless(words, lines[0]);
        var isAvailable = section.IsHttp || when.Acls.SelectMany(acl => acl.Lines).All(test => test.Criterion is "src" or "dst-port");
        if (!when.IsExact || when == Formula.False || !isAvailable)
            return "";
        foreach (var line in lines)
            line.Consume(line.Words.Length - words.Length, words.Length);
        return when == Formula.True ? "" : $" if {new RuleWriter(backend).WriteCondition(when)}";
    }

    private static string TableOf(Statement line, HaproxySection section) => line[3] == "table" ? line[4] : section.Name;

    /// <summary>Clients start new TLS sessions at any time, so no application can depend on this key.</summary>
    private static bool IsTlsSessionId(string expression) => expression.EndsWith("payload_lv(43,1)", StringComparison.Ordinal);

    private static bool SticksIn(HaproxySection backend, string table) =>
        backend.LinesOf("stick").Any(line => TableOf(line, backend) == table);

    /// <summary><c>stick on dst</c> keeps all clients on one server, typically a database.</summary>
    private static void WriteSingleActiveServer(Statement stick, HoconBlock backend, ImportWarnings warnings)
    {
        backend.Set("balance", "first");
        warnings.AddLoss(
            stick, "imported as balance = first. All clients use one server, but return to the first server when it recovers.");
    }

    private static string? TranslateKey(string expression, string? learned, TableKeyImport keys, HaproxySection section, HaproxyFile file)
    {
        if (learned is not null)
            return keys.HoldsTexts ? learned : null;
        return Sample.Parse(expression) switch
        {
            { Converters: [], Fetch: { Name: "src", Arguments: [] } } => "src",
            { Converters: [], Fetch: { Name: "hdr" or "cook", Arguments: [_] } fetch } when section.IsHttp && keys.HoldsTexts => $"{fetch}",
            { } sample when section.IsHttp || sample.Fetch.Name is "src" or "dst_port" or "ssl_fc_sni" =>
                keys.Translate(expression, new FormatImport(section, file.FactsOf(section), section.Name, isResponse: false)),
            _ => null,
        };
    }

    private static void WriteTable(Statement line, HoconBlock table, string type, bool hasLength)
    {
        line.ConsumeOption("type");
        table.Set("type", type);
        if (hasLength && line.Words.IndexOf("len") is > 0 and var at && ParseSize(line[at + 1]) is { } length)
            table.Set("len", $"{Math.Clamp(length, 1, 64)}", line.Consume(at, length <= 64 ? 2 : 0));
        if (ParseSize(line.ConsumeOption("size") ?? "") is { } size)
            table.Set("size", Math.Clamp(size, 8, 10_000_000).ToString(CultureInfo.InvariantCulture));

        // Without expire, HAProxy keeps an entry until the table is full.
        var expiry = ImportDurations.TryParse(line.ConsumeOption("expire") ?? "", 1) is { Ticks: > 0 } given
            ? given
            : TimeSpan.FromDays(365);
        table.Set("expire", ImportDurations.Format(expiry < TimeSpan.FromSeconds(1) ? TimeSpan.FromSeconds(1) : expiry));
    }

    /// <summary>Parses a number of entries. The suffix k means 1024 and m means 1048576.</summary>
    private static long? ParseSize(string text)
    {
        var factor = text is [.., 'k' or 'K'] ? 1024 : text is [.., 'm' or 'M'] ? 1024 * 1024 : 1;
        return long.TryParse(factor == 1 ? text : text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number * factor
            : null;
    }
}
